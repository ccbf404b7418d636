namespace FedActors.Simulation.Chaos;

/// <summary>Checks the rules that hold at every moment. It sees the scheduler's inputs and effects, but not its state.</summary>
internal sealed class LifecycleChecker(LifecycleCluster cluster)
{
    // The objections that a leader has processed completely, and all final refusals that were ever reported.
    private readonly HashSet<(string Run, string Site)> _objections = [], _refusals = [];
    private readonly Dictionary<string, int> _quorumsMax = [];
    private readonly HashSet<ModelledRun> _loaded = [];
    private SiteRoster _roster = SiteRoster.Empty;
    private ModelledLeader? _leader;

    public Violation? Violation { get; private set; }

    public static string Text(RunRecord record) => $"{record.Name}: " + record.State switch
    {
        LifecycleState.Waiting wait => $"waiting for {wait.For} [{string.Join(' ', wait.Parties)}]",
        LifecycleState.Ended end => $"{end.Outcome}",
        var state => $"{state}",
    };

    public void Require(string invariant, bool holds, [InterpolatedStringHandlerArgument(nameof(holds))] MessageUnless detail) =>
        Violation ??= holds ? null : new Violation(invariant, $"at {cluster.Now}, {detail.ToString()}");

    public void Before(LifecycleInput input)
    {
        if (_leader != cluster.Leader)
        {
            _leader = cluster.Leader;
            _loaded.Clear();
        }

        switch (input)
        {
            case LifecycleInput.RosterChanged changed: _roster = changed.Roster; break;
            case LifecycleInput.CommandGiven command: NoteQuorum(command.Run, command.SitesMin); break;
            case LifecycleInput.SiteDecided { Verdict.IsFinal: true } said: _refusals.Add((said.Run, said.Verdict.Site)); break;
            case LifecycleInput.SiteDecided { Verdict.Decision: Acceptance.Accepted } said:
                _objections.Remove((said.Run, said.Verdict.Site));
                break;
            case LifecycleInput.Submitted submitted:
                foreach (SubmittedRun run in submitted.Runs)
                {
                    _loaded.Add(cluster.RunOf(run.Record.Name));
                    NoteQuorum(run.Record.Name, run.Plan.SitesMin);
                }

                break;
        }
    }

    /// <param name="cause">The command that writes the record; null if the scheduler writes it.</param>
    public void OnStore(ModelledRun run, RunRecord record, ReopenCause? cause)
    {
        if (run.Record.End is { } before)
        {
            bool mayReopen = (cause, before.Outcome) is (ReopenCause.LimitRaised, RunOutcome.Finished)
                or (ReopenCause.Resumed, RunOutcome.Declined or RunOutcome.Failed or RunOutcome.Expired);
            Require("ended-run-stays-ended",
                record.End == before || (mayReopen && record.Reopenings.Count == run.Record.Reopenings.Count + 1),
                $"{Text(run.Record)} became {Text(record)} without a recorded cause");
        }
        else if (record.End is { } end)
        {
            Require("outcome-has-cause", HasCause(run, end), $"{Text(run.Record)} ended as {end.Outcome} without a cause");
        }
    }

    /// <summary>Called when the leader has performed all effects of an input.</summary>
    public void After(LifecycleInput input, ModelledLeader leader)
    {
        if (input is LifecycleInput.SiteDecided { Verdict: { Objects: true, Cause: not DeclineCause.Busy } } said
            && leader.LaneOf(said.Run) is not null)
        {
            _objections.Add((said.Run, said.Verdict.Site));
        }

        List<ModelledLane> live = leader.Lanes.FindAll(lane => lane.Run.Record.End is null);
        List<ModelledLane> placed = live.FindAll(lane => lane.Steer!.HoldsPlace);
        Require("places-not-exceeded",
            placed.Count <= cluster.World.Places && placed.Count(lane => !lane.Run.Record.IsConcurrent) <= 1,
            $"{string.Join(", ", placed.Select(lane => lane.Run.Name))} hold places at once");
        Require("one-run-per-address", leader.Lanes.Count(lane => lane.Address.Length == 0) <= 1,
            $"several runs have the default address");
        _loaded.RemoveWhere(run => run.IsArchived);
        live.ForEach(lane => CheckLane(lane, live));
        foreach (ModelledRun run in _loaded.Where(run => run.Record.State is LifecycleState.Queued))
        {
            CheckQueued(run, leader);
        }
    }

    private void CheckLane(ModelledLane lane, List<ModelledLane> live)
    {
        ModelledRun run = lane.Run;
        Require("one-run-per-budget", lane.Step is null || run.Plan.Population is null
            || !live.Exists(other => other != lane && other.Step is not null && other.Run.Plan.Population == run.Plan.Population),
            $"{run.Name} and another run spend the budget of {run.Plan.Population} at once");
        Require("places-not-exceeded", run.Record.State switch
        {
            LifecycleState.Waiting => !lane.Steer!.HoldsPlace,
            LifecycleState.Queued or LifecycleState.Paused => lane.Steer is { HoldsPlace: false, Wish: not RunWish.Run },
            _ => true,
        }, $"{Text(run.Record)}, but it has the wish {lane.Steer?.Wish} and HoldsPlace = {lane.Steer?.HoldsPlace}");
        Require("declined-site-never-counts",
            lane.Steer!.Expected <= _roster.Connected.Count(site => !_objections.Contains((run.Name, site)))
            && _objections.All(objection => objection.Run != run.Name || run.Record.Excluded.Contains(objection.Site)),
            $"{run.Name} expects or admits a site that objects to it");
    }

    private void CheckQueued(ModelledRun run, ModelledLeader leader)
    {
        bool HoldsPlace(ModelledRun other) =>
            leader.Closing.Contains(other.Name) || leader.LaneOf(other.Name)?.Steer?.HoldsPlace == true;
        bool Fill(ModelledRun[] others) => others.Length >= cluster.World.Places
            || (!run.Record.IsConcurrent && others.Any(other => !other.Record.IsConcurrent));

        // An ending run keeps its state until its step is over.
        if (run.Wish != RunWish.Stop && leader.LaneOf(run.Name)?.IsInterrupted != true)
        {
            ModelledRun[] holders = Array.FindAll(cluster.Runs, HoldsPlace);
            Require("no-run-blocks-another", Fill(holders), $"{run.Name} is queued although its place is free");
            Require("queue-order", Fill(Array.FindAll(holders, other => other.Order < run.Order)),
                $"{run.Name} is queued behind a later run");
        }
    }

    private bool HasCause(ModelledRun run, LifecycleState.Ended end)
    {
        bool IsLost(string site) => _refusals.Contains((run.Name, site)) || _roster.Revoked.Contains(site);
        return end switch
        {
            { Outcome: RunOutcome.Finished } => run.Committed == run.Rounds,
            { Outcome: RunOutcome.Stopped } => run.Wish == RunWish.Stop,
            { Outcome: RunOutcome.Expired } =>
                run.Record.State is LifecycleState.Waiting && cluster.Now - run.Record.Since >= run.Plan.WaitMax,
            { Lost: { } lost } => lost.All(site => IsLost(site.Site))
                && (run.Required.Any(IsLost) || _roster.Known.Count(site => !IsLost(site)) < _quorumsMax[run.Name]
                    || (run.Committed == 0 && lost.Count(site => site.Cause == DeclineCause.NoColumn) > 1)),
            _ => end.Detail is not null,
        };
    }

    private void NoteQuorum(string run, int quorum) => _quorumsMax[run] = Math.Max(quorum, _quorumsMax.GetValueOrDefault(run));
}
