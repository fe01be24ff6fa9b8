// A solution of the stage key-value. Any server answers a retry from its sessions.

package main

type Session struct {
	Number int
	Result string
}

type Service struct {
	Store
	sessions map[string]Session
}

type ServiceSnapshot struct {
	Data     map[string]string
	Sessions map[string]Session
}

func NewService(store Store) *Service {
	return &Service{store, map[string]Session{}}
}

func (s *Service) OnRequest(request ClientRequest) {
	if session := s.sessions[request.Client]; request.Number > session.Number {
		s.Propose(request)
	} else {
		s.Reply(request, session.Result)
	}
}

func (s *Service) OnApply(request ClientRequest) {
	if request.Number > s.sessions[request.Client].Number {
		s.sessions[request.Client] = Session{request.Number, s.Execute(request)}
	}
	s.Reply(request, s.sessions[request.Client].Result)
}

func (s *Service) OnSnapshot() ServiceSnapshot {
	return ServiceSnapshot{s.Data, s.sessions}
}

func (s *Service) OnRestore(snapshot ServiceSnapshot) {
	s.Data, s.sessions = snapshot.Data, snapshot.Sessions
}
