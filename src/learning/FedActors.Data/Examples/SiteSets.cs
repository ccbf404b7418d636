namespace FedActors.Data.Examples;

/// <summary>The training and test examples of every site.</summary>
internal sealed class SiteSets
{
    // Generated sites are drawn independently, so these are a fair sample of a larger fleet, which every round would score.
    private const int TestedDrawsMax = 10_000;

    private readonly int _testedSitesMax;

    /// <summary>Takes ownership of the sets. The i-th training set and the i-th test set belong to site i.</summary>
    /// <param name="train">One set per site, at least one, all with the same features and classes or targets.</param>
    /// <param name="testedSitesMax">The number of sites whose test examples are pooled.</param>
    public SiteSets(IReadOnlyList<ExampleSet> train, IReadOnlyList<ExampleSet> test, int testedSitesMax = int.MaxValue)
    {
        ArgumentOutOfRangeException.ThrowIfZero(train.Count, nameof(train));
        if (train.Count != test.Count)
        {
            throw new ArgumentException(
                $"There are {train.Count} training sets and {test.Count} test sets; every site needs one of each.", nameof(test));
        }

        Train = train;
        Test = test;
        _testedSitesMax = testedSitesMax;
    }

    public IReadOnlyList<ExampleSet> Train { get; }

    public IReadOnlyList<ExampleSet> Test { get; }

    /// <summary>The pooled test examples, in site order.</summary>
    public ExampleSet PooledTest => field ??= Pool([.. Test.Take(_testedSitesMax)]);

    /// <summary>Generates each site's sets from its own random stream, when they are first read.</summary>
    /// <param name="countTrain">Returns the number of training examples that the same stream would give.</param>
    public static SiteSets Draw(
        int centres, ulong seed, int stream, Func<SeededRandom, int> countTrain,
        Func<SeededRandom, (ExampleSet Train, ExampleSet Test)> draw)
    {
        var drawn = new Tuple<ExampleSet, ExampleSet>?[centres];
        SeededRandom OpenStream(int site) => new(seed, stream, site, RandomPurpose.DataGeneration);
        Tuple<ExampleSet, ExampleSet> Find(int site) =>
            LazyInitializer.EnsureInitialized(ref drawn[site], () => draw(OpenStream(site)).ToTuple());

        return new SiteSets(
            new DrawnSets(centres, site => Find(site).Item1, site => countTrain(OpenStream(site))),
            new DrawnSets(centres, site => Find(site).Item2, site => Find(site).Item2.Count), TestedDrawsMax);
    }

    /// <summary>Concatenates several sets in order.</summary>
    /// <param name="sets">One or more sets, all with the same features and classes or targets.</param>
    public static ExampleSet Pool(IReadOnlyList<ExampleSet> sets)
    {
        ExampleSet first = sets[0];
        if (sets.FirstOrDefault(set => set.Stored is not null) is { } large)
        {
            return ExampleSet.InFiles([.. sets.SelectMany(set => set.Stored ?? HeldExample.ListAll(set))], large.Picture!,
                [.. sets.SelectMany(set => set.Labels.ToArray())], large.ClassCount);
        }

        int count = sets.Sum(s => s.Count);
        var features = new float[(long)count * first.FeatureCount];
        var labels = new int[first.IsClassification ? count : 0];
        var targets = new float[(long)count * first.TargetCount];
        int row = 0;
        foreach (ExampleSet set in sets)
        {
            if ((set.FeatureCount, set.ClassCount, set.TargetCount) != (first.FeatureCount, first.ClassCount, first.TargetCount))
            {
                throw new ArgumentException($"A set has {set.FeatureCount} features, {set.ClassCount} classes and "
                    + $"{set.TargetCount} targets; the first set has {first.FeatureCount}, {first.ClassCount} and "
                    + $"{first.TargetCount}.", nameof(sets));
            }

            set.Features.CopyTo(features.AsSpan(row * first.FeatureCount));
            set.Labels.CopyTo(labels.AsSpan(first.IsClassification ? row : 0));
            set.Targets.CopyTo(targets.AsSpan(row * first.TargetCount));
            row += set.Count;
        }

        return first.IsClassification
            ? ExampleSet.Classification(features, first.FeatureCount, labels, first.ClassCount).WithPicture(first.Picture)
            : ExampleSet.Regression(features, first.FeatureCount, targets, first.TargetCount).WithTargetScale(first.TargetMean, first.TargetDeviation);
    }
}

/// <summary>
/// The mean and population standard deviation of each column of a row-major matrix, accumulated row by row in doubles.
/// </summary>
/// <remarks>B. Welford, "Note on a method for calculating corrected sums of squares and products", Technometrics 1962.</remarks>
internal sealed class FeatureStatistics(int columns)
{
    private readonly double[] _means = new double[columns], _squares = new double[columns];
    private long _rows;

    public void Add(ReadOnlySpan<float> row)
    {
        _rows++;
        for (int c = 0; c < row.Length; c++)
        {
            double difference = row[c] - _means[c];
            _means[c] += difference / _rows;
            _squares[c] += difference * (row[c] - _means[c]);
        }
    }

    /// <summary>
    /// Returns a column's standard deviation, or 1 if the column is constant, so that a constant column is standardised to
    /// zero.
    /// </summary>
    public double Deviation(int column)
    {
        double deviation = _rows == 0 ? 0 : Math.Sqrt(_squares[column] / _rows);
        return deviation > 0 ? deviation : 1;
    }

    /// <summary>Replaces each value x of column c by (x - mean) / deviation.</summary>
    public void Standardise(Span<float> matrix)
    {
        double[] deviations = [.. Enumerable.Range(0, _means.Length).Select(Deviation)];
        for (int start = 0; start < matrix.Length; start += _means.Length)
        {
            for (int c = 0; c < _means.Length; c++)
            {
                matrix[start + c] = (float)((matrix[start + c] - _means[c]) / deviations[c]);
            }
        }
    }
}
