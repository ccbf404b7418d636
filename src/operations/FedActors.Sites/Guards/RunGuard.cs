using System.Runtime.ExceptionServices;
using FedActors.Learning.Processes;

namespace FedActors.Sites.Guards;

/// <summary>The site's guard at one address: it decides on each run, and tells the leader the decision.</summary>
internal sealed class RunGuard : IRunGuard
{
    private static readonly TimeSpan MisfitPatience = TimeSpan.FromSeconds(3);

    // The result of the last review. The leader is told the same decision as the node's machine.
    private (SiteRun Part, SiteDecision Decision)? _reviewed;

    public RunGuard(SiteServices node, IRunHost host)
    {
        (Node, Host) = (node, host);
        Exit = host.Lane.IsQueue ? node.Exit : node.Exit.ForLane(host.Lane.Name, host.Log);
        var code = new CodeFetch(
            node.Site, host.Lane.PathOf("code-download", node.Options),
            (digest, path) => SiteExit.Wait(Exit.FetchCodeAsync(digest, path, host.Stopping)));
        Admission = new RunAdmission(node.Site, node.Settings, node.Decisions, host, code);
        History = new StepHistory { HasServed = host.FollowsFailure };
    }

    /// <summary>Raised whenever work in progress should check that the site still accepts its run.</summary>
    public event Action? Checking;

    public SiteServices Node { get; }

    public IRunHost Host { get; }

    public ILogger Log => Host.Log;

    public SiteExit Exit { get; }

    public RunAdmission Admission { get; }

    public StepHistory History { get; }

    /// <summary>The run of the last review.</summary>
    public SiteRun Part => Reviewed.Part;

    private (SiteRun Part, SiteDecision Decision) Reviewed =>
        _reviewed ?? throw new InvariantBrokenException("A step has begun before its run was reviewed.");

    public PartInput.Opened Open()
    {
        RunBrief? first = Exit.FirstStep?.Deserialize(AgreementJson.Default.RunBrief);
        return new(first is null ? null : new BriefAnnouncement(first), HasTask: Host.Lane.IsQueue && Node.Prepared.IsThere);
    }

    public Task<Announcement?> AskAsync(int known, CancellationToken cancellation) =>
        BriefAnnouncement.AwaitAsync(Exit.AskAsync(known, cancellation));

    public Task<Announcement?> TellConsideringAsync(CancellationToken cancellation) =>
        BriefAnnouncement.AwaitAsync(Exit.TellAsync(new SiteDecision { Decision = Acceptance.Considering }, null, cancellation));

    public Task<Announcement?> TellDecisionAsync(CancellationToken cancellation) =>
        BriefAnnouncement.AwaitAsync(Exit.TellAsync(Reviewed.Decision, Part, cancellation));

    public Task AwaitChangeAsync(CancellationToken cancellation) =>
        Admission.AwaitChangeAsync(Timeout.InfiniteTimeSpan, cancellation);

    public async Task<PartInput.Reviewed> ReviewAsync(Announcement step)
    {
        RunBrief brief = BriefAnnouncement.Read(step);
        _reviewed = null;
        LogDetail(brief);
        SiteRun part = await Admission.ConsiderAsync(BriefedRun.NameOf(brief), BriefedRun.DescriptionOf(brief), brief.LastRun);
        SiteDecision decision = part.Decision();
        _reviewed = (part, decision);
        if (decision.Decision != Acceptance.Accepted)
        {
            // The objection replaces the table's description at the leader.
            History.Described = null;
        }

        return new(decision.Decision!.Value, decision.Cause);
    }

    /// <summary>
    /// With <c>node.exit-when-run-ends</c>, the node exits instead if the failure is internal or no run can match its settings.
    /// </summary>
    public async Task DeclineAsync(Announcement step, Exception error)
    {
        if (Host.EndsNode && error is not MalformedInputException)
        {
            ExceptionDispatchInfo.Throw(error);
        }

        RunRefusal reason = LocalSchema.RefusalOf(BriefAnnouncement.Read(step).Schema, Part, error);
        if (Host.EndsNode && !MayFitAnotherRun(error))
        {
            await ReportExitAsync(reason);
            ExceptionDispatchInfo.Throw(error);
        }

        Part.Setback = reason;
        Exit.Warn("passed-over", $"run {Part.Run} is skipped: {error.Message}");
        if (reason.Failure == NodeFailure.Memory && BriefAnnouncement.Read(step).Stage == RunStage.Train)
        {
            AwaitModel();
        }
    }

    /// <summary>Asks for the final model of a run that the site has accepted, although its node cannot join the rounds.</summary>
    public void AwaitModel()
    {
        if (Part.Description is { Method.IsEvaluation: false })
        {
            Node.Models.Collect(Node.Models.Expect(Part));
        }
    }

    public void ForgetRun(Announcement end)
    {
        _reviewed = null;
        Admission.End(BriefAnnouncement.Read(end));
    }

    public void CheckAcceptance() => Checking?.Invoke();

    public void Yield() => Admission.Yield();

    public void Close(PartEnd end)
    {
        using RunAdmission admission = Admission;
        if (end.Kind == PartEndKind.RunEnded && !Host.Lane.IsQueue)
        {
            admission.End(outcome: null);
        }
        else if (end.Kind is PartEndKind.Failed or PartEndKind.Refused)
        {
            Node.Site.Ledgers.Release(Node.Site.Options, Host.Lane.Name);
        }
    }

    /// <summary>Leaves an accepted run. The site declines it until its life cycle orders another review.</summary>
    public void Withdraw(SiteRun? part, RunRefusal refusal)
    {
        part?.Setback = refusal;
        Host.Lane.LogTrouble(Log, refusal.ForSite, refusal.IsLasting);
    }

    /// <summary>Logs what the run waits for, or what is wrong with it.</summary>
    public void LogDetail(RunBrief brief)
    {
        if (brief.Detail is { } detail)
        {
            Exit.Warn("columns", brief.IsRefused ? $"training cannot start yet: {detail}" : detail);
        }
    }

    private bool MayFitAnotherRun(Exception error)
    {
        FederationOptions own = Node.Options.Federation;
        bool hasInputs = own.Model.IsOfSiteCode && Part.Description?.Method.Script is not null;
        bool isOfScript = Part.HasOwnData || (own.Model.IsOfSiteCode && error.Data.Contains(typeof(TrainerProcesses)));
        return History.HasServed || hasInputs || (isOfScript && own.Data.Source == DataSource.None)
            || Node.Options.DataSets.Count > 0 || Part.Description?.Data.IsEmpty == false || Part.NeedsApproval
            || Part.Code is not null;
    }

    private async Task ReportExitAsync(RunRefusal reason)
    {
        using var patience = new CancellationTokenSource(MisfitPatience, Node.Site.Time);
        string fix = Part.Data?.Pictures is null ? "the file or data.csv" : "the images or data.pictures";
        string flaw = $"{reason.ForOperator}. Correct {fix} at that site, and start the node again";
        Task told = Exit.TellAsync(new SiteDecision { Flaw = flaw, Cause = reason.Cause }, Part, patience.Token);

        // Ignore a failure to send the report: the error is also in the node's log.
        await told.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
