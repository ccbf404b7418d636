namespace FedActors.Core.Rounds;

/// <summary>
/// The limits that a sum protocol places on cohort sizes, on which members can be selected, and on whether more rounds may
/// start. The run's state machine notifies this object of relevant events. A plain sum has no limits.
/// </summary>
internal class SumLimits
{
    /// <summary>The reason why no further round may start, or null if the run may continue.</summary>
    public virtual string? Exhausted => null;

    /// <summary>The members that would decline another attempt at the current round.</summary>
    public virtual IReadOnlySet<ClientId> Unwilling => System.Collections.Frozen.FrozenSet<ClientId>.Empty;

    /// <summary>Returns how a run ends that has given up its round.</summary>
    /// <param name="failed">Says which round failed how often.</param>
    /// <param name="cause">Why the last attempt failed.</param>
    public virtual (RunEndReason Reason, string Detail) ExplainEnd(string failed, string? cause) =>
        (RunEndReason.Failed, $"{failed}; last failure: {cause}");

    /// <summary>Whether the updates of a cohort of this size can be summed.</summary>
    public virtual bool Allows(RoundSetting setting, int cohort) => true;

    public virtual void OnStart(RunInput.Start start)
    {
    }

    /// <summary>Called for every input to a round, even if that round has already ended.</summary>
    public virtual void OnRoundInput(RoundInput input)
    {
    }

    public virtual void OnDeclined(ClientId client, AggregatorMessage.TaskDeclined declined)
    {
    }

    public virtual void OnCommitted(RoundRecord record)
    {
    }
}
