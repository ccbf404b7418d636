namespace FedActors.Sites.Steps;

/// <summary>A step whose announcement is a <see cref="RunBrief"/>.</summary>
internal abstract class BriefStep(RunGuard run) : ISiteStep
{
    protected RunGuard Run => run;

    protected SiteServices Node => run.Node;

    protected SiteRun Part => run.Part;

    protected StepHistory History => run.History;

    protected ILogger Log => run.Log;

    protected CancellationToken Stopping => run.Host.Stopping;

    /// <summary>Whether nothing may leave the site without noise, which rules out sums, folds and training.</summary>
    protected bool IsPrivate => Part.Data?.Private is not null;

    public bool Handles(Announcement step) => Handles(BriefAnnouncement.Read(step));

    public Task<StepOutcome> RunAsync(Announcement step) => RunAsync(BriefAnnouncement.Read(step));

    protected abstract bool Handles(RunBrief brief);

    protected abstract Task<StepOutcome> RunAsync(RunBrief brief);

    protected static async Task<StepOutcome.Answered> AnswerAsync(Task<RunBrief?> request) =>
        new(await BriefAnnouncement.AwaitAsync(request));

    protected bool IsListed(RunBrief brief) => brief.Sites?.Contains(Node.Kit.Identity.Name) == true;

    /// <inheritdoc cref="StepSessions.RunAsync"/>
    protected Task<SiteScores?> RunSessionAsync(SessionPlan plan, SumRelease? sum = null, SiteRun? part = null) =>
        StepSessions.RunAsync(run, plan, new SessionTerms(new SingleRunGate(part ?? Part)) { Sum = sum });

    /// <summary>A site that has left a run says why at once.</summary>
    protected StepOutcome EndRounds()
    {
        History.HasServed = true;
        return Part.IsAccepted ? new StepOutcome.AwaitNext() : new StepOutcome.AskNow();
    }
}
