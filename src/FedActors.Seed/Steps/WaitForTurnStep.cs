namespace FedActors.Seed.Steps;

/// <summary>
/// Waits until all earlier runs that share this run's privacy budget have ended; see <see cref="PrivacyTurns"/>.
/// </summary>
internal sealed class WaitForTurnStep : IRunStep
{
    public async Task RunAsync(RunScope run, CancellationToken cancellation)
    {
        string? reported = null;
        for (Task changed = run.Term.Changed; run.TurnHolder is { } holder; changed = run.Term.Changed)
        {
            if (holder.RunId != reported)
            {
                reported = holder.RunId;
                var notice = new RunNotice.WaitsForTurn(holder.RunId, holder.Privacy!.Population);
                run.Wait(notice);
                run.Log.Event(LogLevel.Information, "waiting", notice.Cause, ("after", holder.RunId),
                    ("population", notice.Population));
                run.CloseSessions(
                    Lane.NotYet("the run is waiting for another run that spends the same privacy "
                        + "budget", retryMilliseconds: 500));
            }

            await LeaderTerm.WaitAsync(changed, cancellation);
        }

        run.Term.WhileLeading(() => run.Term.Seed.Router.SetNeedsSites(run.Lane.Sessions, true));
    }
}
