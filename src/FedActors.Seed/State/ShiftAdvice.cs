namespace FedActors.Seed.State;

/// <summary>Tells the operator of a masked run that has never had its sites together what shifts would need.</summary>
internal static class ShiftAdvice
{
    public static RunStatus AddTo(RunStatus status, RunRecord record, FederationOptions? options)
    {
        LifecycleState.Waiting? wait = record.End?.Wait ?? record.State as LifecycleState.Waiting;
        if (wait is not { For: WaitReason.Sites } || status is not { Committed: 0, Next: { } next } || options is null)
        {
            return status;
        }

        int sites = options.Run.Sites is [] ? record.SitesAtSubmission : options.Run.Sites.Count;
        string? advice = options switch
        {
            { Study: null, Run.Encryption: not null } => MaskedShifts.DescribeForTraining(options.Run),
            { Study: not null } when options.ForStudyOf(sites).Run.Encryption is not null => MaskedShifts.ForQueries,
            _ => null,
        };
        return advice is null ? status : status with { Next = $"{next.TrimEnd('.')}. {advice}" };
    }
}
