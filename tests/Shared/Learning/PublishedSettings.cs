using FedActors.Core.Clients;
using FedActors.Core.Randomness;
using FedActors.Data.Examples;
using FedActors.Data.Partitions;
using FedActors.Data.Published;
using FedActors.Learning.Datasets;
using FedActors.Learning.Models;
using FedActors.Learning.Partitions;
using FedActors.Learning.Training;

namespace Shared.Learning;

/// <summary>Experiments from the strategies' papers, scaled down to run in seconds.</summary>
internal static class PublishedSettings
{
    private const int PicturesOfAKind = 1000, Pictures = 24_000, UnlikeCentres = 20;
    private static readonly int[] Tops = [0, 2, 6];

    /// <summary>
    /// Synthetic(1,1) with 30 sites and ten per round, nine of which complete only 1 to 19 of 20 epochs: T. Li et al.,
    /// "Federated optimization in heterogeneous networks", MLSys 2020, figure 1. The choice of sites changes the accuracy by
    /// about one point, or by ten or more if stragglers are dropped, so the result averages several runs.
    /// </summary>
    /// <param name="strategy">The section <c>strategy</c>.</param>
    /// <param name="keepsPartialWork">Whether the stragglers' partial work is counted or dropped.</param>
    /// <param name="dataSet">The random seed for <see cref="PublishedSynthetic"/>.</param>
    /// <returns>
    /// The mean test accuracy of the last 100 of 200 rounds, over two runs with different cohorts, or eight if stragglers are
    /// dropped.
    /// </returns>
    public static double WithStragglers(string strategy, bool keepsPartialWork, int dataSet)
    {
        const int Rounds = 200, Counted = 100, Centres = 30, Cohort = 10, Epochs = 20;
        SiteSets sets = PublishedSynthetic.Draw((uint)dataSet);
        ModelSpec spec = ModelSpec.SoftmaxRegression(60, 10);
        var evaluator = new ManagedEvaluator(spec, sets.PooledTest);
        int runs = keepsPartialWork ? 2 : 8;
        double total = 0;
        for (ulong seed = 1; seed <= (ulong)runs; seed++)
        {
            var run = new PlainRounds(strategy, new LocalTraining { LearningRate = 0.01 }, spec, sets.Train, seed);
            for (int round = 1; round <= Rounds; round++)
            {
                var random = new SeededRandom(seed, round, 0, RandomPurpose.Selection);
                (int, int)[] asked = [.. random.Sample(Centres, Cohort).Select((centre, slot) => (centre, slot == 0 ? Epochs : 1 + random.NextInt(Epochs - 1)))];
                run.Round(keepsPartialWork ? asked : asked[..1]);
                total += round > Rounds - Counted ? evaluator.Evaluate(run.Model).Accuracy!.Value : 0;
            }
        }

        return total / runs / Counted;
    }

    /// <summary>
    /// Three sites with one class each (T-shirts, pullovers and shirts): T. Li et al., "Fair resource allocation in federated
    /// learning", ICLR 2020, table 2.
    /// </summary>
    /// <param name="q">The fairness parameter of q-FedAvg.</param>
    /// <param name="images">Fashion-MNIST.</param>
    /// <returns>The accuracy of the worst site, averaged over the last 50 of 1,500 rounds.</returns>
    public static double WorstOfThree(double q, ImageSet images)
    {
        const int Rounds = 1500, Counted = 50;
        ExampleSet[] train = [.. Tops.Select((_, place) => Only(images.Train, place))], test = [.. Tops.Select((_, place) => Only(images.Test, place))];
        ModelSpec spec = ModelSpec.SoftmaxRegression(images.Train.FeatureCount, Tops.Length);
        var run = new PlainRounds(
            FormattableString.Invariant($"name = qfedavg, qfedavg.q = {q}"), new LocalTraining { LearningRate = 0.1, BatchSize = 200, StepsMax = 1 }, spec, train, seed: 1);
        ManagedEvaluator[] evaluators = [.. test.Select(set => new ManagedEvaluator(spec, set, threadsMax: 1))];
        double[] accuracy = new double[Tops.Length];
        for (int round = 1; round <= Rounds; round++)
        {
            run.Round([(0, 1), (1, 1), (2, 1)]);
            for (int place = 0; place < Tops.Length && round > Rounds - Counted; place++)
            {
                accuracy[place] += evaluators[place].Evaluate(run.Model).Accuracy!.Value / Counted;
            }
        }

        return accuracy.Min();
    }

    /// <summary>
    /// Twenty sites with a Dirichlet(0.1) partition, each holding out a quarter of its images for testing. This follows
    /// published comparisons of personalised strategies, with a perceptron instead of their convolutional network.
    /// </summary>
    /// <param name="strategy">The section <c>strategy</c>.</param>
    /// <param name="images">Fashion-MNIST.</param>
    /// <returns>The accuracy of the personalised models and of the global model, over all sites' test sets.</returns>
    public static (double Personal, double Global) OfTheirOwn(string strategy, ImageSet images)
    {
        (ExampleSet Train, ExampleSet Test)[] centres = Divide(images, new DirichletPartitioner(0.1, 40));
        return Measure(strategy, ModelSpec.Mlp([images.Train.FeatureCount, 64, 10], Activation.Relu, Loss.CrossEntropy), centres);
    }

    /// <summary>
    /// Twenty sites with IID classes but different contrast and brightness. The perceptron uses batch normalisation in its
    /// hidden layer. This is feature shift as in X. Li et al., "FedBN", ICLR 2021, which uses digits of different styles.
    /// </summary>
    /// <param name="strategy">The section <c>strategy</c>.</param>
    /// <param name="images">Fashion-MNIST.</param>
    /// <returns>The same pair as <see cref="OfTheirOwn"/>.</returns>
    public static (double Personal, double Global) OfTheirCameras(string strategy, ImageSet images)
    {
        (ExampleSet Train, ExampleSet Test)[] centres = [.. Divide(images, new IidPartitioner()).Select((sets, centre) => (Taken(sets.Train, centre), Taken(sets.Test, centre)))];
        return Measure(strategy, ModelSpec.Mlp([images.Train.FeatureCount, 64, 10], Activation.Relu, Loss.CrossEntropy, normalisation: Normalisation.Batch), centres);
    }

    private static (ExampleSet Train, ExampleSet Test)[] Divide(ImageSet images, IPartitioner partitioner)
    {
        ExampleSet pool = images.Train.Subset([.. Enumerable.Range(0, Math.Min(Pictures, images.Train.Count))]);
        return [.. partitioner.Partition(PartitionInput.Of(pool), UnlikeCentres, 1).Select((examples, centre) => Split(pool, examples, centre))];
    }

    private static (double Personal, double Global) Measure(string strategy, ModelSpec spec, (ExampleSet Train, ExampleSet Test)[] centres)
    {
        var run = new PlainRounds(strategy, new LocalTraining { LearningRate = 0.1 }, spec, [.. centres.Select(sets => sets.Train)], seed: 1);
        for (int round = 0; round < 25; round++)
        {
            run.Round([.. Enumerable.Range(0, UnlikeCentres).Select(centre => (centre, 1))]);
        }

        double personal = 0, global = 0, all = centres.Sum(sets => sets.Test.Count);
        for (int centre = 0; centre < UnlikeCentres; centre++)
        {
            var evaluator = new ManagedEvaluator(spec, centres[centre].Test);
            personal += evaluator.Evaluate(run.PersonalOf(centre)).Accuracy!.Value * centres[centre].Test.Count / all;
            global += evaluator.Evaluate(run.Model).Accuracy!.Value * centres[centre].Test.Count / all;
        }

        return (personal, global);
    }

    private static ExampleSet Taken(ExampleSet pictures, int centre)
    {
        var camera = new SeededRandom(1, 0, centre, RandomPurpose.DataGeneration);
        float contrast = (float)Math.Pow(2, (3 * camera.NextDouble()) - 2), brightness = (float)((2 * camera.NextDouble()) - 1);
        return ExampleSet.Classification([.. pictures.Features.ToArray().Select(pixel => (contrast * pixel) + brightness)], pictures.FeatureCount, [.. pictures.Labels], 10);
    }

    private static (ExampleSet Train, ExampleSet Test) Split(ExampleSet all, int[] held, int centre)
    {
        int[] shuffled = [.. held];
        new SeededRandom(1, 0, centre, RandomPurpose.Partition).Shuffle<int>(shuffled);
        int test = shuffled.Length / 4;
        return (all.Subset(shuffled[test..]), all.Subset(shuffled[..test]));
    }

    /// <summary>Returns the images of one of the three classes, labelled with its index among them.</summary>
    private static ExampleSet Only(ExampleSet all, int place)
    {
        int[] rows = [.. Enumerable.Range(0, all.Count).Where(row => all.Labels[row] == Tops[place]).Take(PicturesOfAKind)];
        ExampleSet subset = all.Subset(rows);
        return ExampleSet.Classification(subset.Features.ToArray(), subset.FeatureCount, [.. rows.Select(_ => place)], Tops.Length);
    }
}
