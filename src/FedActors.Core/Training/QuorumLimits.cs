namespace FedActors.Core.Training;

/// <summary>How far masks, privacy and robust rules let an operator change a run's quorum.</summary>
internal static class QuorumLimits
{
    extension(QuorumChange change)
    {
        /// <summary>The fewest sites whose updates can be masked together; 1 if the run has no masks.</summary>
        public static int MaskedMin(RunOptions run)
        {
            int sites = 1;
            while (sites < run.MaskedMax && run.Sum.ValidateCohort(sites, run.ClipNorm) is not null)
            {
                sites++;
            }

            return sites;
        }

        /// <summary>Why the run cannot take this change, as a clause; null if it can.</summary>
        public string? Validate(RunOptions run) => change.UploadsMin switch
        {
            _ when change.MembersMin < 1 || change.UploadsMin < 1 => "a run needs at least 1 site",
            not { } => null,
            { } same when same == run.UploadsMin => null,
            _ when run.Encryption is not null || run.Privacy is not null =>
                $"run.uploads-min = {run.UploadsMin} is part of what "
                + $"{(run.Encryption is null ? "privacy.mechanism" : "aggregation.encryption")} "
                + "promises the sites, and cannot change during the run",
            { } many when many > run.QuorumMax =>
                $"a round has at most {run.QuorumMax} updates, so that run.uploads-min cannot be {many}",
            { } few when run.Rule is { } rule && few < rule.UpdatesMin =>
                $"aggregation.rule = {rule.Name} needs {rule.UpdatesMin} updates in every round",
            _ => null,
        };
    }
}
