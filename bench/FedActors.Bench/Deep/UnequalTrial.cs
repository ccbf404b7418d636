using Shared.Deep;
using static TorchSharp.torch;

namespace FedActors.Bench.Deep;

/// <summary>One draw of four sites with their own classes, which a default job trains under each fault.</summary>
/// <param name="consents">Whether the sites permit own-sums.</param>
internal sealed class UnequalTrial(DeepTrial draw, bool consents)
{
    // The last site alone holds two of the classes.
    private const int Holder = DeepData.Sites - 1;

    private Job Job => draw.Task.Job with { Seed = draw.Seed };

    public DeepTrial Draw => draw;

    public Outcome Calm => field ??= Run(Job);

    /// <summary>The shortest run with a fit shows what the nearly untrained features are worth.</summary>
    public Outcome RunThreeRounds() => Run(Job with { Rounds = 3 });

    public Outcome RunWithSlowHolder(double factor) => RunWithHolder(Job, site => site.SlowerBy(factor));

    public Outcome WaitForSlowHolder(double factor) =>
        RunWithHolder(Job.With("run.deadline", "10h"), site => site.SlowerBy(factor));

    public Outcome RunWithLeavingHolder() => RunWithHolder(Job, site => site.DropsOut(Calm.Rounds / 5));

    public Outcome RunWithSmallHolder() => RunWithHolder(Job, site => site.With("trainer.batch-max", Calm.Batch / 3));

    public Outcome RunWithDropouts() => Run(Job.With("faults.vanish.probability", 0.3).With("faults.vanish.returns-after", "0s"));

    /// <summary>The faults come after the same shares of the calm run as in <see cref="DeepTrial.RunWithFaults"/>.</summary>
    public Outcome RunWithAllFaults() => Run(Job, draw.DrawFaults(Calm.Rounds));

    public double TrainPooled() => draw.TrainPooled(Calm.Result);

    private Outcome RunWithHolder(Job job, Func<Site, Site> change) =>
        Run(job, (site, number) => number == Holder ? change(site) : site);

    private Outcome Run(Job job, Func<Site, int, Site>? script = null)
    {
        Site Prepare(Site site, int number)
        {
            site = consents ? site : site.With("node.policy.permissions", Array.Empty<string>());
            return script?.Invoke(site, number) ?? site;
        }

        RunResult result = draw.Task.Simulate(job, draw.Sites, Prepare);
        return new Outcome(result, draw.Score(result), ScoreOwnClasses(result));
    }

    private double ScoreOwnClasses(RunResult result)
    {
        long[] others = [.. draw.Sites.Take(Holder).SelectMany(site => site).Select(each => each.Target[0]).Distinct()];
        DeepExample[][] fresh = [.. draw.Fresh.Select(site => site.Where(each => !others.Contains(each.Target[0])).ToArray())];
        Tensor Predict(int site) => draw.Task.Predict(result.GetSiteModel(DeepTask.NameSite(site)).Recommended, fresh[site]);
        return draw.Task.Score(fresh, Predict);
    }

    /// <param name="OwnClasses">The accuracy on the classes that only the last site holds.</param>
    internal sealed record Outcome(RunResult Result, double Accuracy, double OwnClasses)
    {
        public int Rounds => Result.Rounds.Count;

        public int Batch => DeepTrial.FindBatch(Result);

        public double Seconds => Result.Rounds.Sum(round => round.Duration.TotalSeconds);

        public double HolderShare =>
            Result.Rounds.Average(round => round.Contributors.Contains(DeepTask.NameSite(Holder)) ? 100 : 0);
    }
}
