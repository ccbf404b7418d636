namespace FedActors.Core.Training;

/// <summary>The limits that secure aggregation, privacy and robust rules place on changes to a run's quorum and pacing.</summary>
internal static class SteeringLimits
{
    private static string? PacingError(PacingChange? change, RunOptions run)
    {
        try
        {
            _ = change is null ? null : run.With(change).Validated();
            return change?.SizesTasks == true && !run.TaskSizing.Enabled && run.Freedom < PacingFreedom.ShortenKnownTasks
                ? "task sizing cannot be enabled in a run that has differential privacy or takes no local steps" : null;
        }
        catch (ArgumentException error)
        {
            return $"run.{error.Message.TrimEnd('.')}";
        }
    }

    extension(Steering change)
    {
        /// <summary>
        /// Returns the minimum number of sites that secure aggregation needs in a round; 1 if the run does not use secure
        /// aggregation.
        /// </summary>
        public static int MaskedMin(RunOptions run)
        {
            int sites = 1;
            while (sites < run.MaskedMax && run.Sum.ValidateCohort(sites, run.ClipNorm) is not null)
            {
                sites++;
            }

            return sites;
        }

        /// <summary>Returns the reason why this quorum change cannot be applied to the run, or null if it can.</summary>
        public string? Validate(RunOptions run) => PacingError(change.Pacing, run) ?? change.UploadsMin switch
        {
            _ when change.MembersMin < 1 || change.UploadsMin < 1 => "a run needs at least 1 site",
            not { } => null,
            { } same when same == run.UploadsMin => null,
            _ when run.Encryption is not null || run.Privacy is not null =>
                $"run.uploads-min = {run.UploadsMin} is part of the guarantee that "
                + $"{(run.Encryption is null ? "privacy.mechanism" : "aggregation.encryption")} gives the sites, and cannot "
                + "change during the run",
            { } many when many > run.QuorumMax =>
                $"a round has at most {run.QuorumMax} updates, so run.uploads-min cannot be {many}",
            { } few when run.Rule is { } rule && few < rule.UpdatesMin =>
                $"aggregation.rule = {rule.Name} needs {rule.UpdatesMin} updates in every round",
            _ => null,
        };
    }
}
