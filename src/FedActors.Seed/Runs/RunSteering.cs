namespace FedActors.Seed.Runs;

/// <summary>Passes the life cycle's wish and an operator's quorum on to a run's aggregator and sites.</summary>
/// <param name="interrupt">Cancels the run's current step.</param>
internal sealed class RunSteering(StepContext run, Action interrupt)
{
    private Steering _quorum = Steering.None;
    private LifecycleEffect.Steer? _steer;

    public bool HoldsPlace => _steer is not { HoldsPlace: false };

    public void Steer(LifecycleEffect.Steer steer)
    {
        (_steer, run.Sites.Expected) = (steer, steer.Expected);
        int expected = run.Sites.Expected;
        Steering quorum = expected > run.Progress.Quorum.MembersMin ? _quorum with { MembersMin = expected } : _quorum;
        if (!run.Rounds.Steer(steer.Wish, quorum) && steer.Wish == RunWish.Stop)
        {
            interrupt();
        }

        run.Sites.Announcer.Heard.Raise();
    }

    /// <summary>Applies an operator's change of the quorum, and announces it to the sites.</summary>
    public void Change(Steering quorum)
    {
        RunOptions own = run.Options.Run;
        if (run.Progress.Change(_quorum = run.Plan.Valid(quorum)))
        {
            string before = (_quorum.MembersMin ?? _quorum.UploadsMin) is null
                ? "" : $"; it began with {new Steering(own.FirstMembers, own.UploadsMin)}";
            run.Log.Event(LogLevel.Warning, "quorum",
                $"run {run.Name} continues with {_quorum}, as set by {_quorum.Pacing?.By ?? "an operator"}{before}",
                ("run", run.Name), ("membersMin", _quorum.MembersMin), ("uploadsMin", _quorum.UploadsMin));
            if (_quorum.UploadsMin is not null)
            {
                Describe(run.Options with { Run = _quorum.ApplyTo(own) });
            }
        }

        if (_steer is { } steer && run.Record.End is null)
        {
            Steer(steer);
        }
    }

    /// <inheritdoc cref="IAnnouncer.Describe"/>
    public void Describe(FederationOptions options) =>
        run.Lease.WhileLeading(() => run.Sites.Announcer.Describe(options with { Run = run.Plan.Asking(options.Run) }));
}
