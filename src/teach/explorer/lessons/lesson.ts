/** A lesson is a scripted execution, with a page of text at some of its steps. */

/** A question with answers to choose from. */
export interface Question {
  readonly ask: string;
  readonly answers: readonly {
    readonly text: string;
    readonly isRight: boolean;
    /** Shown after this answer is chosen. */
    readonly because: string;
  }[];
}

/** A client with its latest request. The spec has no clients, so a lesson names them. */
export interface Client {
  readonly server: string;
  readonly command: string;
  /** Null while it has none. */
  readonly answer: string | null;
}

export interface LessonPage {
  /** The moves that lead here from the page before, in the notation of model/script.ts. */
  readonly moves: readonly string[];
  readonly text: string;
  /**
   * A step that is not enabled here, in the same notation. Its guards are shown in place of the
   * last step.
   */
  readonly notEnabled?: string;
  /** At most two. */
  readonly clients?: readonly Client[];
  readonly question?: Question;
  /** The name of a rule. The page offers to play TLC's counterexample without that rule. */
  readonly counterexample?: string;
  /** Whether the page links to the manual. */
  readonly hasManual?: boolean;
  /** The properties that are violated here. By default, those of the page before. */
  readonly violated?: readonly string[];
}

export interface Lesson {
  readonly id: string;
  readonly title: string;
  /** One sentence for the list of lessons. */
  readonly about: string;
  /** The sections of the Raft paper. */
  readonly section: string;
  readonly servers: number;
  /** How many of them vote at first, in a lesson on changes of the members. */
  readonly voters?: number;
  /** Whether the drawing of the servers is hidden, to make room for long logs. */
  readonly showsOnlyLogs?: boolean;
  readonly pages: readonly LessonPage[];
}
