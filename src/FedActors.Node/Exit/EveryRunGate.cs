namespace FedActors.Node.Exit;

/// <summary>
/// Decides whether a session may start on a node that needs no schema. The node connects immediately and reviews whichever run
/// the seed node names in its welcome message.
/// </summary>
/// <param name="rereads">
/// Whether to stop admitting sessions when the next run starts, so that the node reads its data again.
/// </param>
/// <param name="ended">Called if a run ends while the site is not taking part in it.</param>
/// <param name="started">
/// The model options with which the script was started; null if the node does not train with a script.
/// </param>
internal sealed class EveryRunGate(
    RunAdmission admission, SiteExit exit, bool rereads, Action<RunBrief> ended, ModelOptions? started = null) : RunGate
{
    private static readonly TimeSpan AskAgain = TimeSpan.FromMilliseconds(500), DialAgain = TimeSpan.FromSeconds(5);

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
        exit.WelcomedBy(seed);
        RunDescription? description = terms.Description is null ? null
            : _examined?.DescriptionDigest == terms.Description ? _examined.Description
            : (await exit.TellAsync(new SiteDecision { Decision = Acceptance.Considering }, null, cancellation))?.Description;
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

        _examined = admission.Consider(terms.RunId, description);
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
        if (Closed.IsCompleted || _examined is not { Description: { } description } part)
        {
            await Task.Delay(
                Closed.IsCompleted ? Timeout.InfiniteTimeSpan : _examined is null ? AskAgain : DialAgain, cancellation);
            return;
        }

        for (; ; await admission.AwaitChangeAsync(AskAgain, cancellation))
        {
            part = _examined = admission.Consider(part.Run, description);
            SiteDecision decision = part.Decision();
            RunBrief? brief = await exit.TellAsync(decision, part, cancellation);
            if (brief is { Stage: RunStage.Ended })
            {
                admission.End(brief);
                ended(brief);
            }

            if (brief is null or { Stage: RunStage.Ended } || brief.Description?.Digest() != part.DescriptionDigest
                || decision.Decision == Acceptance.Accepted)
            {
                return;
            }
        }
    }
}
