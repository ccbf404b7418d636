"""Serves FedActors' tasks with the client of a Flower app."""

from __future__ import annotations

import copy
import json
import sys
from typing import Any, Callable

import flwr
from flwr.common import ConfigRecord, Context, Message, RecordDict

from ... import _session as session
from ..._errors import ShareableError, warn_once, warnings
from ..._generators import seed_secretly
from .. import _record
from .._errors import AdapterError, not_carried_over
from .._first_round import RoundWatch, as_first, begin_again
from .._layouts import watching_modules
from .._loop import Turn, for_site, serve_client
from .._protections import Protections
from .._results import Result, numbers_of, weight_of
from .._server_logic import SETTING, Difference, read_facts, require_same_model
from .._tensors import Tensors
from .client import evaluates, load_client
from .logic import Lead, Logic, describe_replaced, describe_unled
from .messages import Messages, arrays_of, content_of
from .project import Project, flattened
from .protection import Protection
from .replay import ROUNDS_MAX, Replay, describe, read_instruction
from .server import FIRST_NODE, RUN_ID, Plan, adopt_identity, context_of, plan_of


class _UndividedConfig(dict[str, Any]):
    """The configuration of a node that has no part of a divided data set. Only its site knows whether its data are its own."""

    def __missing__(self, key: str) -> Any:
        if key not in ("partition-id", "num-partitions"):
            raise KeyError(key)
        raise ShareableError(
            f"the Flower client reads {key}, which this site has not stated. If the client divides one data set, set "
            "data.centres to the number of sites at each node. If each site has its own data, set trainer.settings "
            "{ partition-id = 0, num-partitions = 1 }"
        )


class App:
    def __init__(self, path: str, options: dict[str, Any]) -> None:
        project = Project(path)
        self._weight_scale: int = options["weight_scale"]
        self._node_config = flattened(options["own_settings"])
        self._run_config = project.run_config(flattened(session.settings), self._node_config)
        # Every site receives what the server passes on, so the server must not see this machine's own settings.
        is_sent = (options.get("record_to") or "").endswith(_record.SENT)
        self._server_config = project.run_config(flattened(options["run_settings"]), {}) if is_sent else self._run_config
        adopt_identity()
        self._protection = Protection(Protections(options))
        self._client = load_client(project)
        offer = options["protection"] or {}
        # Apart from the round, these decide what the server sends.
        self._inputs = {"run_config": repr(self._run_config), "has_noise": offer.get("noise_multiplier") is not None}
        self._rounds: int = offer.get("rounds", 1)
        self._options = options
        #: Why the recorded messages are not enough; None if they are.
        self._needs_lead: str | None = None
        self._lead: Lead | None = None
        if (record := _record.beside(path, options) or self._installed_record(options)) is not None:
            self._replay(record)
        else:
            self._run_server(project)
        self._has_tests = evaluates(self._client) and 0 not in self._plan.values("fraction_evaluate")
        # The sites that have trained in this process.
        self._started: set[int] = set()
        # Each site's last weight. A node withholds the scores of a task whose weight is too small.
        self._weights: dict[int, float] = {}
        # For each site, the state after a round that it has skipped. A node stores only the state of counted rounds.
        self._uncounted: dict[int, dict[Any, Any]] = {}
        if options.get("record_to"):
            self._write_record(options["record_to"])

    def _run_server(self, project: Project) -> None:
        with watching_modules([]) as layouts:
            self._plan = self._plan_of(project.load("serverapp"))
            facts = read_facts(self._options)
            self._messages = Messages(self._plan, None if facts is None or self._options["replaces_logic"] else facts.sites)
            first = self._messages.first_arrays()
            self._tensors = Tensors(self._parameters_of_client() if first is None else first, layouts)
        self._protection.check(self._client, [self._plan.strategy, *self._plan.replaced], self._first_config)
        self._review_logic()

    def _review_logic(self) -> None:
        options, facts, logic = self._options, read_facts(self._options), Logic(self._plan)
        lead = logic.find_lead(self._messages, self._tensors.current(copy=False), facts)
        differences, self._messages.skipped = logic.differences, logic.aggregation.skipped
        if lead is not None and options["replaces_logic"]:
            differences.append(describe_replaced(lead))
        elif lead is not None:
            self._lead, self._needs_lead = lead, lead.reason if lead.changes_messages else None
            differences += filter(None, [describe_unled(lead, facts)])
            if facts is not None and options.get("record_to") and not options["is_led"]:
                differences.append(Difference(lead.reason, "The run follows that only with run.led-by-app = true"))
        require_same_model(differences, options)
        session.needs_server = self._lead is not None and facts is not None and facts.rounds > 0
        if self._lead is None:
            logic.tell_unused_code()
        has_idle_scores = self._plan.evaluates and self._lead is None
        for is_left_out, part in (has_idle_scores, "evaluate_fn"), (self._plan.continues, "code after training"):
            if is_left_out and not session.start.get("is_alone"):
                not_carried_over(f"the server's {part}", "It runs with fedactors up and fedactors start --wait")

    def _replay(self, record: dict[str, Any]) -> None:
        replay = Replay(record)
        self._plan, self._messages, self._tensors = replay.plan, replay, replay.tensors()
        self._protection.of_server, self._needs_lead = record["protections"], record.get("needs_lead")
        self._protection.check(self._client, [], self._first_config)
        for note in record["notes"]:
            warn_once(note)

    def _write_record(self, path: str) -> None:
        # A run that the server leads has further rounds, in which the sites only score.
        rounds = self._rounds if self._lead is None else self._plan.rounds or self._rounds
        fields = describe(self._plan, self._messages, self._tensors, rounds, self._has_tests)
        if self._needs_lead is not None:
            fields.update(needs_lead=self._needs_lead, texts=sorted(self._messages.trial.texts))
        if self._messages.skipped:
            fields["skipped_replies"] = self._messages.skipped
        fields["has_budgets"] = True
        # A record that is sent belongs to one run. It omits the settings, which may name this machine's files.
        is_installed = not path.endswith(_record.SENT)
        scope = {"inputs": self._inputs, "rounds_max": min(self._rounds, ROUNDS_MAX)} if is_installed else {}
        _record.write(path, self._protection.of_server, **fields, **scope, notes=warnings("not carried over"))
        self._compare_rounds(self._rounds)

    def _installed_record(self, options: dict[str, Any]) -> dict[str, Any] | None:
        """Returns the record in the site's kit, if the server would send the same messages in this run."""
        if not options.get("record"):
            return None
        try:
            record = _record.read(options["record"])
        except OSError:
            # A site that confines its installed code hides its kit.
            return None
        if "has_budgets" not in record and "flwr.supercore.differential_privacy" in sys.modules:
            # Release 0.9.0 has written this record, and has overlooked the budgets and noise functions of this Flower.
            return None
        fits = record["inputs"] == self._inputs and self._rounds <= record["rounds_max"]
        return record if fits or session.start.get("is_trial") else None

    def _compare_rounds(self, rounds: int) -> None:
        is_enough = (self._lead or self._needs_lead) and rounds > (self._plan.rounds or 0)
        if self._plan.rounds not in (None, rounds) and not is_enough:
            not_carried_over(
                f"the server app's {self._plan.rounds} rounds",
                f"The run has run.rounds = {rounds}; if the client reads the number, set it in model.settings too",
            )

    def serve(self) -> None:
        test = self._evaluate if self._has_tests else None
        serve_client(self._tensors, f"Flower {flwr.__version__}", self._train, test, self._weight_scale)

    def _plan_of(self, server: Any) -> Plan:
        if server is not None:
            return plan_of(server, context_of(self._server_config))
        if getattr(self._client, "_registered_funcs", None):
            raise AdapterError('the initial arrays come from the server app, but there is none. Add serverapp = "module:app" to '
                               "the project")
        return Plan(flwr.server.strategy.FedAvg(), is_legacy=True)

    def _context(self, state: Any, is_trial: bool = False) -> Any:
        run, node = (
            {key: for_site(value) if isinstance(value, str) else value for key, value in config.items()}
            for config in (self._run_config, self._node_config)
        )
        is_undivided_site = self._options["run"] is None and session.centres == 1
        if is_undivided_site and not is_trial:
            node = _UndividedConfig(node)
        else:
            node = {"partition-id": session.centre, "num-partitions": session.centres, **node}
        return Context(run_id=RUN_ID, node_id=FIRST_NODE + session.centre, node_config=node, state=state, run_config=run)

    def _parameters_of_client(self) -> dict[str, Any]:
        content = RecordDict({"getparametersins.config": ConfigRecord()})
        message = Message(content, dst_node_id=FIRST_NODE + session.centre, message_type="get_parameters")
        reply = content_of(self._client(message, self._context(RecordDict(), is_trial=True)))
        if not (arrays := arrays_of(reply["getparametersres.parameters"])):
            raise AdapterError("there are no initial arrays. Give the strategy initial_parameters, or the client get_parameters")
        return arrays

    def _first_config(self) -> list[str]:
        message = self._messages.request("train", 1, self._tensors.current(copy=False), FIRST_NODE)
        return [key for record in message.content.config_records.values() for key in record]

    def _call(self, kind: str, turn: Turn, context: Any, watch: Callable[[Any], None] | None = None) -> tuple[Result, Any]:
        message = self._messages.request(kind, turn.round, self._tensors.current(copy=False), context.node_id)
        for record in message.content.config_records.values():
            record.update({key: value for key, value in self._protection.config.items() if key not in record})
        if watch is not None:
            watch(message)
        stated, metrics, records = self._messages.result(kind, self._client(message, context))
        if (weight := weight_of(stated)) is None:
            raise ShareableError("the client's number of examples is the site's weight and must be a finite number of at least 0")
        return Result(weight, numbers_of(metrics)), records

    def _fit(self, turn: Turn, watch: Callable[[Any], None] | None = None) -> tuple[Result, Any]:
        if self._protection.adds_noise:
            seed_secretly("the Flower client")
        context = self._context(session.state.get("context", RecordDict()))
        answer = self._call("train", turn, context, watch)
        if context.state or "context" in session.state:
            session.state["context"] = context.state
            # Evaluation can see the state only in the process that trained.
            session.keeps_process = True
        return answer

    def _fit_late(self, turn: Turn) -> tuple[Result, Any]:
        """Gives the client its first round. A state from before a restart has had that round, and stays as it is."""
        watch, stored = RoundWatch(), dict(session.state)

        def watch_round(message: Any) -> None:
            self._messages.watch_round(message, turn.round, self._tensors.current(copy=False), watch)

        session.state.clear()
        try:
            answer = self._fit(as_first(turn), watch_round)
        finally:
            watch.stop()
            session.state.update(stored)
        if not watch.is_read and not stored:
            return answer
        begin_again(turn)
        return self._fit(turn)

    def _follow(self, turn: Turn, instruction: dict[str, Any]) -> None:
        """Adopts the round and the message of a leading server."""
        if self._needs_lead is not None and turn.instruction is None and not self._options["replaces_logic"]:
            raise ShareableError(
                f"the app's server must lead this run, because {self._needs_lead}. Use fedactors run, or init or start with "
                f"--model, or set run.led-by-app = true. To accept FedActors' rounds instead, each site sets {SETTING}"
            )
        turn.round = instruction.get("round", turn.round)
        self._messages.instructed.clear()
        if self._needs_lead is not None and "message" in instruction:
            recorded = self._messages.until("train", self._plan.rounds or 1, self._tensors.current(copy=False))
            types = {parts[0] for parts in recorded if parts} or {"train"}
            self._messages.instructed[turn.round] = read_instruction(instruction, types, self._messages.trial.texts)

    def _train(self, turn: Turn) -> Result:
        self._compare_rounds(turn.rounds)
        if (instruction := json.loads(turn.instruction or "{}")).get("scores_only"):
            return Result(self._weights.get(session.centre, 1), {})
        self._follow(turn, instruction)
        if session.centre in self._uncounted:
            session.state.update(self._uncounted.pop(session.centre))
        is_late = turn.round > 1 and session.centre not in self._started
        result, records = self._fit_late(turn) if is_late else self._fit(turn)
        self._started.add(session.centre)
        if result.weight == 0:
            self._uncounted[session.centre] = dict(session.state)
            return result
        self._weights[session.centre] = result.weight
        if instruction and "loss" in result.metrics:
            # Masks hide a task's loss, but pool its named metrics.
            result.metrics.setdefault("train_loss", result.metrics["loss"])
        if len(records) != 1:
            raise ShareableError(f"the train reply has {len(records)} ArrayRecords. Exactly one can be averaged: the model")
        with self._tensors.clipped(self._protection.clip_norm):
            self._tensors.take(arrays_of(next(iter(records.values()))))
        return result

    def _evaluate(self, turn: Turn) -> Result:
        before = session.state.get("context", RecordDict())
        context = self._context(copy.deepcopy(before))
        result, _ = self._call("evaluate", turn, context)
        self._weights.setdefault(session.centre, result.weight or 1)
        if dict(context.state) != dict(before):
            not_carried_over("what evaluate writes to context.state", "Only the state that train writes is kept")
        return result
