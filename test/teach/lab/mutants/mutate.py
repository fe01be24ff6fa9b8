"""Prints every small change of some Python files as JSON: python3 mutate.py FILE...

A change replaces a part of one line. One that does not compile, or changes nothing, is left out.
"""

import ast
import copy
import json
import os
import sys

OPERATORS = {
    ast.Lt: [ast.LtE, ast.Gt],
    ast.LtE: [ast.Lt, ast.GtE],
    ast.Gt: [ast.GtE, ast.Lt],
    ast.GtE: [ast.Gt, ast.LtE],
    ast.Eq: [ast.NotEq, ast.GtE, ast.LtE],
    ast.NotEq: [ast.Eq, ast.Gt, ast.Lt],
    ast.Add: [ast.Sub],
    ast.Sub: [ast.Add],
    ast.And: [ast.Or],
    ast.Or: [ast.And],
}
# A name may be mistaken for another one of its group.
ALIKE = [
    ["commit_index", "last_applied", "snapshot_index"],
    ["next_index", "match_index"],
    ["current_term", "snapshot_term"],
    ["machine", "snapshot_data"],
    ["prev_log_index", "leader_commit"],
    ["last_log_index", "last_log_term"],
    ["last_included_index", "last_included_term"],
    ["serve_read", "refuse_read"],
    ["min", "max"],
    ["Follower", "Candidate", "Leader"],
]


def alike(name):
    return [other for group in ALIKE if name in group for other in group if other != name]


def changed(node, **fields):
    other = copy.copy(node)
    vars(other).update(fields)
    return other


def without_each(items):
    return [items[:at] + items[at + 1 :] for at in range(len(items))]


def replacements(node):
    """The nodes that can stand in the place of this one."""
    if isinstance(node, ast.Compare):
        for at, operator in enumerate(node.ops):
            for other in OPERATORS.get(type(operator), []):
                yield changed(node, ops=[*node.ops[:at], other(), *node.ops[at + 1 :]])
    if isinstance(node, (ast.BinOp, ast.BoolOp, ast.AugAssign)):
        yield from (changed(node, op=other()) for other in OPERATORS.get(type(node.op), []))
    if isinstance(node, ast.BoolOp):
        yield from (changed(node, values=rest) for rest in without_each(node.values))
    if isinstance(node, ast.List):
        yield from (changed(node, elts=rest) for rest in without_each(node.elts))
    if isinstance(node, ast.UnaryOp):
        yield node.operand
    if isinstance(node, ast.IfExp):
        yield from (node.body, node.orelse)
    if isinstance(node, ast.Call) and getattr(node.func, "id", "") in ("min", "max"):
        yield from node.args
    if isinstance(node, ast.Name):
        yield from (changed(node, id=other) for other in alike(node.id))
    if isinstance(node, ast.Attribute):
        yield from (changed(node, attr=other) for other in alike(node.attr))
    if isinstance(node, ast.Constant):
        value = node.value
        others = [not value] if type(value) is bool else [value - 1, value + 1] if type(value) is int else alike(value)
        yield from map(ast.Constant, others)
    if isinstance(node, ast.Continue):
        yield ast.Break()
    is_call = isinstance(node, ast.Expr) and isinstance(node.value, ast.Call)
    if is_call or isinstance(node, (ast.Assign, ast.AugAssign, ast.Return, ast.Continue)):
        yield ast.Pass()


def edits(node):
    """Pairs of an old node and a new one."""
    yield from ((node, other) for other in replacements(node))
    if isinstance(node, ast.If):
        yield from ((node.test, ast.Constant(value)) for value in (True, False))


def mutants(path):
    with open(path, encoding="utf8") as file:
        lines = file.read().split("\n")
    tree = ast.parse("\n".join(lines))
    functions = [node for node in ast.walk(tree) if isinstance(node, ast.FunctionDef)]
    seen = {ast.dump(tree)}
    for old, new in (edit for node in ast.walk(tree) for edit in edits(node)):
        at, text = old.lineno - 1, ast.unparse(new)
        if isinstance(new, (ast.BoolOp, ast.BinOp)):
            text = f"({text})"
        line = lines[at][: old.col_offset] + text + lines[at][old.end_col_offset :]
        source = "\n".join([*lines[:at], line, *lines[at + 1 :]])
        try:
            compile(source, path, "exec")
        except SyntaxError:
            continue
        shape = ast.dump(ast.parse(source))
        if shape not in seen:
            seen.add(shape)
            inside = [each.name for each in functions if each.lineno <= old.lineno <= each.end_lineno]
            name = f"{(inside or ['top'])[0]}: {lines[at].strip()} => {line.strip()}"
            yield {"name": name, "file": os.path.basename(path), "line": old.lineno, "text": line}


json.dump([mutant for path in sys.argv[1:] for mutant in mutants(path)], sys.stdout)
