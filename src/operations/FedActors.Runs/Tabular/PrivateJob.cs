using FedActors.Analyses.Privacy;

namespace FedActors.Runs.Tabular;

/// <summary>What <see cref="RunJob.Epsilon"/> means.</summary>
internal static class PrivateJob
{
    public const string Section = PersonPrivacy.Name, Colluders = $"{Section}.colluders";

    /// <summary>
    /// Returns the settings for a job's epsilon. They trust no other site, unless the job's file says otherwise.
    /// </summary>
    /// <exception cref="UsageException">The job cannot be protected.</exception>
    public static IEnumerable<string> ListSettings(RunJob job)
    {
        if (job.Epsilon is not { } epsilon)
        {
            return [];
        }

        RequireProtectable(job, epsilon);
        List<string> settings = [FormattableString.Invariant($"{Section}.epsilon={epsilon}")];
        if (job.File is not null)
        {
            return ConfigurationLoader.Load(job.File, []).HasValue(Colluders) ? settings : [.. settings, $"{Colluders}=all"];
        }

        settings.AddRange([$"{Colluders}=all", $"{Section}.numbers=[]"]);
        if (job.Label is not null)
        {
            settings.Add($"{Section}.rows-per-person={PersonPrivacy.CountMax}");
        }

        return RunDefaults.KeepUnstated(RemoteRun.Parse(job.Overrides.Settings), settings);
    }

    /// <summary>Says, before anything is spent, how many people a private run needs and what the sites must have set.</summary>
    public static IEnumerable<string> DescribeNeeds(StudyOptions run, int sites)
    {
        PrivateStudy study = run.PrivateStudy()!;
        string kinds = string.Join(", ", study.Plan.Analyses.Select(analysis => analysis.Kind).Distinct());
        yield return "Each site needs enough budget in node.example-privacy.epsilon-max, this run in node.policy.runs, and "
            + $"{kinds} in node.policy.analyses. If one declines, none is charged.";
        Study agreed = study.For(new string[Math.Max(1, sites)], run.IsMaskedWith(sites), colluders: 0);
        if (study.Plan.TrainsModel && agreed.Privacy!.Colluders < sites - 1)
        {
            yield return "The sites share a model's noise only if each sets node.policy.colluders. Otherwise each adds "
                + "all of it, and the run needs more people.";
        }

        long needed = NoiseOutlook.CountPeopleNeeded(study, agreed);
        yield return $"With fewer than about {needed:#,0} people over all sites, the noise will drown the signal.";
    }

    private static void RequireProtectable(RunJob job, double epsilon)
    {
        if (epsilon is not (>= PersonPrivacy.EpsilonMin and <= PersonPrivacy.EpsilonMax))
        {
            throw new UsageException(
                $"--epsilon is {epsilon}; expected {PersonPrivacy.EpsilonMin} to {PersonPrivacy.EpsilonMax}. "
                + "Smaller is more private, and 1 to 8 is usual.");
        }

        if (RemoteRun.Parse(job.Overrides.Settings).IsStated($"{Section}.epsilon"))
        {
            throw new UsageException($"--epsilon and {Section}.epsilon both set the budget. Remove one of them.");
        }

        string? unprotected = job switch
        {
            _ when job.FindOwnNetwork() is not null => "your own network, because the sites cannot verify its clipping",
            { Horizon: not null } => "a forecast, because one row affects many others",
            { Analysis: "cox" } => "a Cox model",
            { Label: null, Analysis: null, File: null, Model: not (null or "cnn") } => $"{job.Model} on images",
            _ => null,
        };
        if (unprotected is not null)
        {
            throw new UsageException(
                $"--epsilon cannot protect {unprotected}. For tables, use auto, softmax, logistic, linear, mlp, "
                + "trees, or the analyses describe, glm and kaplan-meier. For images, use cnn.");
        }
    }
}
