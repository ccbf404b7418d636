namespace FedActors.Core.Training;

/// <summary>The <see cref="SettingRules"/> for changes to a run's quorum and pacing.</summary>
internal static class SteeringRules
{
    private const string Steer = "A change to a run in progress";

    /// <summary>Adds the rules that protect the guarantees with which the run began.</summary>
    public static SettingRules Add(SettingRules rules, RunOptions run, Steering change)
    {
        int? quorum = change.UploadsMin == run.UploadsMin || change.UploadsMin < 1 ? null : change.UploadsMin;
        string? invalid = change.Pacing is null ? null : ErrorOf(run.With(change.Pacing));
        rules.With(Steer)
            .Refuse("run pacing that a new run could not have", invalid is not null, $"{invalid}")
            .Refuse("run.task-sizing with differential privacy, or without local steps",
                change.Pacing?.SizesTasks == true && !run.TaskSizing.Enabled && run.Freedom < PacingFreedom.ShortenKnownTasks,
                "task sizing cannot be enabled in a run that has differential privacy or takes no local steps. Omit it.")
            .Refuse("run.members-min below 1", change.MembersMin < 1, "a run needs at least 1 site.")
            .Refuse("run.uploads-min below 1", change.UploadsMin < 1, "a run needs at least 1 site.")
            .Refuse("run.uploads-min with a stated kind of masks, or client-level privacy",
                quorum is not null && run is not { Encryption: null or { FollowsQuorum: true }, Privacy: null },
                $"run.uploads-min = {run.UploadsMin} is part of the guarantee that "
                + $"{(run.Encryption is null ? "privacy.mechanism" : "aggregation.encryption")} gives the sites, and cannot "
                + "change during the run.")
            .Refuse("run.uploads-min = 1 with aggregation.encryption = auto",
                quorum < run.MaskedSitesMin && run.Encryption is { FollowsQuorum: true },
                "masks cannot hide the update of a single site, so run.uploads-min cannot be 1.")
            .Refuse("run.uploads-min above the updates of a round", quorum > run.QuorumMax,
                $"a round has at most {run.QuorumMax} updates, so run.uploads-min cannot be {quorum}.")
            .Refuse("run.uploads-min below a robust rule's minimum", quorum < run.Rule?.UpdatesMin,
                $"aggregation.rule = {run.Rule?.Name} needs {run.Rule?.UpdatesMin} updates in every round.");
        return rules;
    }

    /// <summary>Adds the rules against changes that would not take effect.</summary>
    /// <param name="run">The run with this change and all earlier ones.</param>
    /// <param name="objecting">The connected sites that require a larger quorum.</param>
    public static SettingRules AddEffects(
        SettingRules rules, RunOptions run, Steering change, bool hasRounds, IReadOnlyList<string> objecting) =>
        rules.With(Steer)
            .Refuse("run.deadline = auto with task sizing or an adaptive deadline",
                run.IsAutoPaced && change.Pacing is { IsAdaptive: true } or { SizesTasks: true },
                "run.deadline = auto already adapts deadlines and sizes tasks. Add --deadline with a duration.")
            .Refuse("run.deadline bounds without automatic pacing",
                !run.IsAutoPaced && (change.Pacing?.DeadlineMin ?? change.Pacing?.DeadlineMax) is not null,
                "--deadline-min and --deadline-max apply only to automatic pacing. Add --deadline auto.")
            .Refuse("run.deadline-min in a short or private run", change.Pacing?.DeadlineMin is not null && !run.UsesDeadlineMin,
                $"--deadline-min applies only with {RunOptions.DeadlineMinCondition}. Omit it.")
            .Refuse("run.members-min above the quorum, after the first round of run.cohort = all",
                run.SelectsAll && hasRounds && change.MembersMin > run.UploadsMin,
                "with run.cohort = all, run.members-min applies only to the first round. Use --uploads-min.")
            .Refuse("run.uploads-min below what a connected site requires", objecting.Count > 0,
                $"the policy or approval of {string.Join(", ", objecting)} requires more than {change.UploadsMin} updates in a "
                + $"round. `fedactors resume --uploads-min {change.UploadsMin}` asks the sites to decide again.");

    private static string? ErrorOf(RunOptions run)
    {
        try
        {
            run.Validated();
            return null;
        }
        catch (ArgumentException error)
        {
            return error.Message.Replace('\n', ' ');
        }
    }

    extension(Steering change)
    {
        /// <summary>Returns the minimum number of sites that secure aggregation needs in a round; 1 without it.</summary>
        public static int MaskedMin(RunOptions run)
        {
            int sites = 1;
            while (sites < run.MaskedMax && run.Sum.ValidateCohort(sites, run.ClipNorm) is not null)
            {
                sites++;
            }

            return sites;
        }

        /// <summary>Returns all reasons why this change cannot be applied to the run, or null if it can.</summary>
        /// <param name="rules">The caller's own rules for the change.</param>
        public string? Validate(RunOptions run, SettingRules? rules = null) =>
            string.Join("; ", Add(rules ?? new(), run, change).Conflicts.Select(rule => rule.Problem.TrimEnd('.')).Distinct())
                is { Length: > 0 } reasons ? reasons : null;
    }
}
