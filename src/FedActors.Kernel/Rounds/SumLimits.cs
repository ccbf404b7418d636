namespace FedActors.Core.Rounds;

/// <summary>
/// What a sum protocol allows from round to round: which cohorts, which members, and whether another round at all. The run's
/// machine keeps it informed. A plain sum has no limits.
/// </summary>
internal class SumLimits
{
    /// <summary>Why no further round may begin, as a sentence; null if one may.</summary>
    public virtual string? Exhausted => null;

    /// <summary>The members that would decline another attempt at the present round.</summary>
    public virtual IReadOnlySet<ClientId> Unwilling => System.Collections.Frozen.FrozenSet<ClientId>.Empty;

    /// <summary>Inserted into the message of a run that has failed; empty or ending in "; ".</summary>
    public virtual string FailureAdvice => "";

    /// <summary>Whether the updates of a cohort of this size can be summed.</summary>
    public virtual bool Allows(RoundSetting setting, int cohort) => true;

    public virtual void OnStart(RunInput.Start start)
    {
    }

    /// <summary>Sees every input for a round, even if that round has ended.</summary>
    public virtual void OnRoundInput(RoundInput input)
    {
    }

    public virtual void OnDeclined(ClientId client, RoundNumber round, string reason)
    {
    }

    public virtual void OnCommitted()
    {
    }
}
