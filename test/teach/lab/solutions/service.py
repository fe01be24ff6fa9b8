"""A solution of the stage key-value. A retry goes through the log again."""

from store import Store


class Service(Store):
    def __init__(self, raft):
        super().__init__(raft)
        self.sessions = {}  # by client: the number of its last request, and the result

    def on_request(self, request):
        self.propose(request)

    def on_apply(self, request):
        number, result = self.sessions.get(request.client, (0, ""))
        if request.number < number:
            return
        if request.number > number:
            result = self.execute(request)
            self.sessions[request.client] = (request.number, result)
        self.reply(request, result)

    def on_snapshot(self):
        return {"data": self.data, "sessions": self.sessions}

    def on_restore(self, snapshot):
        self.data = snapshot["data"]
        self.sessions = snapshot["sessions"]
