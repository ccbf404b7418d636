namespace FedActors.Sites.Guards;

/// <summary>
/// Decides whether a session may start on a node that needs no schema. The node connects immediately and reviews whichever run
/// the seed node names in its welcome message.
/// </summary>
/// <param name="rereads">
/// Whether to stop admitting sessions when the next run starts, so that the node reads its data again.
/// </param>
/// <param name="started">
/// The model options with which the script was started; null if the node does not train with a script.
/// </param>
internal sealed class EveryRunGate(RunGuard run, bool rereads, ModelOptions? started) : RunGate
{
    private static readonly TimeSpan DialAgain = TimeSpan.FromSeconds(5);

    private SiteRun? _examined;

    /// <summary>
    /// Whether sessions are no longer admitted because the run requires other code, settings or arguments than the trainer was
    /// started with.
    /// </summary>
    public bool NeedsOtherScript { get; private set; }

    /// <summary>The code with which the trainer was started; null if the site has none.</summary>
    public LocalCode? Code { get; init; }

    public override async Task<bool> AdmitsAsync(Uri seed, WelcomeTerms terms, CancellationToken cancellation)
    {
        run.Exit.WelcomedBy(seed);
        RunDescription? description = await FindDescriptionAsync(terms, cancellation);
        if (description?.Digest() != terms.Description || (description is not null && description.Run != terms.RunId))
        {
            // Either the run has changed since the seed node's welcome message, or no seed node responded.
            _examined = null;
            return false;
        }

        NeedsOtherScript = CodeReview.Refusal(description, Code) is not null || (started is not null && description is not null
            && ScriptInputs.Over(description.Method.Script, started) is var asked
            && (asked.Settings != started.Settings || !asked.Arguments.SequenceEqual(started.Arguments)));
        if (NeedsOtherScript || (rereads && Part is { } served && served.Run != terms.RunId))
        {
            Close();
            return false;
        }

        _examined = await run.Admission.ConsiderAsync(terms.RunId, description);
        if (_examined.Code is not null)
        {
            NeedsOtherScript = true;
            Close();
            return false;
        }

        // This session would announce the exact number of examples, which a private run must not learn.
        if (!_examined.IsAccepted || description?.Study?.Privacy is not null)
        {
            return false;
        }

        Part = _examined;
        return true;
    }

    public override async Task WaitAsync(CancellationToken cancellation)
    {
        if (Closed.IsCompleted)
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, cancellation);
        }

        if (_examined is not { Description: { } description } part)
        {
            await Task.Delay(_examined is null ? PartMachine.AskAgain : DialAgain, run.Node.Site.Time, cancellation);
            return;
        }

        for (; ; await run.Admission.AwaitChangeAsync(PartMachine.AskAgain, cancellation))
        {
            part = _examined = await run.Admission.ConsiderAsync(part.Run, description);
            SiteDecision decision = part.Decision();
            RunBrief? brief = await run.Exit.TellAsync(decision, part, cancellation);
            if (brief is { Stage: RunStage.Ended })
            {
                run.Admission.End(brief);
                run.Host.Tell(new PartInput.RunMissed(new BriefAnnouncement(brief)));
            }

            if (brief is null or { Stage: RunStage.Ended } || brief.Description?.Digest() != part.DescriptionDigest
                || decision.Decision == Acceptance.Accepted)
            {
                return;
            }
        }
    }

    private async Task<RunDescription?> FindDescriptionAsync(WelcomeTerms terms, CancellationToken cancellation)
    {
        if (terms.Description is null)
        {
            return null;
        }

        if (_examined?.DescriptionDigest == terms.Description)
        {
            return _examined.Description;
        }

        return await run.TellConsideringAsync(cancellation) is BriefAnnouncement told ? told.Brief.Description : null;
    }
}
