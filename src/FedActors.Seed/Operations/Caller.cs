using FedActors.Core.Projects;

using System.Diagnostics.CodeAnalysis;

namespace FedActors.Seed.Operations;

/// <summary>What the sender of one request may see. Projects are read for each request, so a change applies at once.</summary>
internal sealed class Caller(PeerIdentity who, SeedState state, RunCatalog runs)
{
    private readonly Dictionary<string, Project?> _projects = [];

    public PeerIdentity Identity => who;

    public bool SeesAll => who.May(Operation.Audit);

    public bool Sees(string run) => SeesAll || who.May(Operation.Watch, SubjectOf(run));

    public bool MayFetch(string run) =>
        // Nodes ask in every round, so a site that takes part is answered without reading the store.
        (who.Role == PeerRole.Node && LiveDecisions(run) is { } live && !live.Excludes(who.Name))
        || who.May(Operation.FetchModel, SubjectOf(run));

    public bool MayStartIn(string? project) => who.May(Operation.Start, SubjectOf(project, who.Name));

    /// <summary>A line's runs decide which model is deployed, so a link must stay within a line that one controls.</summary>
    public bool MayExtend(RunLink link) => who.May(Operation.Control, SubjectOf(link.Line))
        && new[] { link.Predecessor, link.Compared }.OfType<string>()
            .All(run => runs.RecordOf(run) is { } record && (record.Link?.Line ?? run) == link.Line);

    public Subject SubjectOf(string run)
    {
        RunRecord? record = (state.Find(run) is { HasEnded: false } active ? active.Record : null) ?? runs.RecordOf(run);
        SiteDecisions? live = LiveDecisions(run);
        return record?.Parent is { } parent ? SubjectOf(parent) : SubjectOf(record?.Project, record?.Owner) with
        {
            HasAccepted = live?.HasAccepted(who.Name) ?? record?.Accepted?.Contains(who.Name) ?? false,
            IsExcluded = live?.Excludes(who.Name) ?? record?.Excluded.Contains(who.Name) ?? false,
        };
    }

    /// <summary>Enumerates the matching runs that a person sees, newest first.</summary>
    public IEnumerable<RunEntry> Newest(RunFilter filter) => runs.Store.Records.Newest(filter).Where(entry =>
        entry.Record is { Parent: null } run
            ? who.May(Operation.Read, SubjectOf(run.Project, run.Owner)) : Sees(entry.Run.RunId));

    /// <summary>Returns the run that would be the queue's current run if the hidden runs did not exist.</summary>
    public string? CurrentRun()
    {
        static bool IsQueued(RunEntry entry) => entry.Record is { IsConcurrent: false };
        return state.Current.RunId is var current && Sees(current) ? current
            : (Newest(new() { State = "active" }).LastOrDefault(IsQueued) ?? Newest(new()).FirstOrDefault(IsQueued))?.Run.RunId;
    }

    public SeedStatus Filter(SeedStatus status)
    {
        if (SeesAll)
        {
            return status;
        }

        RunStatus? current = state.IsLeading && CurrentRun() is { } name ? Filter(runs.StatusOf(name)) : null;
        IEnumerable<RunStatus> others = (status.Runs ?? []).Where(run => run.RunId != current?.RunId && Sees(run.RunId));
        return status with
        {
            Run = current, Members = current?.Members, Alarms = [], IsIdle = state.IsLoaded && current is null,
            Runs = [.. others.Select(Filter).Prepend(current).OfType<RunStatus>()], Store = status.Store with { Trouble = null },
            Certificates = null, Standstills = null,
        };
    }

    public RunStatus? Filter(RunStatus? run) => WaitsForHiddenRun(run)
        ? run with { Detail = BudgetHeld.Cause, Next = BudgetHeld.Next.Render(run.RunId), WaitsFor = UnnamedWait } : run;

    public RunRow? Filter(RunRow? run) => WaitsForHiddenRun(run)
        ? run with { Detail = BudgetHeld.Cause, Next = BudgetHeld.Next.Render(run.RunId), WaitsFor = UnnamedWait } : run;

    public MemberRow Filter(MemberRow site) => SeesAll ? site : site with
    {
        Refused = null, RefusedFor = null,
        ConcurrentRuns = site.ConcurrentRuns?.Where(run => Sees(run.RunId)).ToArray() is [_, ..] seen ? seen : null,
    };

    private static RunNotice BudgetHeld => new RunNotice.BudgetHeld();

    private static RunWait UnnamedWait => new(WaitReason.PrivacyBudget, Parties: []);

    private bool WaitsForHiddenRun([NotNullWhen(true)] RunLife? run) =>
        run?.WaitsFor is { Reason: WaitReason.PrivacyBudget } wait && !wait.Parties.All(Sees);

    private SiteDecisions? LiveDecisions(string run) =>
        state.Find(run) is { HasEnded: false } active && active.Record?.End is null ? active.Decisions : null;

    private Subject SubjectOf(string? project, string? owner) => project is null ? new(Owner: owner) : new(
        HasProject: true,
        _projects.TryGetValue(project, out Project? known)
            ? known : _projects[project] = StoredProjects.Find(runs.Store, project),
        owner);
}
