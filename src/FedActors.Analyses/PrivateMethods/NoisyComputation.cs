using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.PrivateMethods;

/// <summary>The totals of one query, each with independent noise of the same standard deviation.</summary>
internal sealed record NoisySums(double[] Values, double Deviation)
{
    private const string Field = "sums";

    /// <summary>Returns the layout of a query whose answer is one vector.</summary>
    public static SumLayout Declare(SumTopic topic, int length, double norm, double share) =>
        new SumLayout().Exact(topic, Field, length).WithSensitivity(norm, share);

    public static NoisySums Read(SumReader total) => new(total.Values(Field), total.NoiseDeviation);

    public double Variance() => Deviation * Deviation;
}

/// <summary>Predicts the error that noise will cause, without data.</summary>
internal interface IPredictsError
{
    /// <summary>Returns figures of the result, each with the margin that its noise stays within 19 times in 20.</summary>
    /// <param name="deviationOf">Returns the standard deviation of the noise in a query's totals.</param>
    IEnumerable<(string Figure, double Margin)> Errors(double people, Func<SumLayout, double> deviationOf);
}

/// <summary>A built-in private method. Each of its answers is one vector.</summary>
internal abstract class NoisyComputation<TState, TQuery> : IComputation<TState, TQuery>, IAnswersByRow, IPredictsError
    where TQuery : class
{
    protected const string CheckAdvice = NoisyVerdict.CheckAdvice;

    protected const double Z = Distributions.Normal95;

    protected virtual JsonSerializerContext Json => NoisyJson.Default;

    public PrivateAnalysis ToAnalysis() => new(Computation.Of(this, Json), this);

    public abstract TState Start();

    public abstract TQuery? Ask(TState state);

    public abstract SumLayout Layout(TQuery query);

    public virtual double[] Encode(double[] row) => row;

    public RowAnswer Answer(JsonElement query) => Answer(query.Deserialize<TQuery>(Json.Options)!);

    public void Answer(TQuery query, ISiteData data, SumWriter sum) =>
        throw new InvariantBrokenException("A private method never sees a whole table.");

    public TState Update(TState state, SumReader total) => Update(state, NoisySums.Read(total));

    public abstract AnalysisResult Finish(TState state);

    public abstract IEnumerable<(string Figure, double Margin)> Errors(double people, Func<SumLayout, double> deviationOf);

    protected static SumLayout Vector(int length, double norm, double share = 1) =>
        NoisySums.Declare(SumTopic.NoisySums, length, norm, share);

    protected static long Whole(double count) => (long)Math.Round(Math.Max(0, count));

    protected static void Refuse(bool isUsed, string what)
    {
        if (isUsed)
        {
            throw new AnalysisException($"a private run does not support {what}. Remove it.");
        }
    }

    /// <summary>Returns a number of people in deviations of the noise of a count that gets the whole budget.</summary>
    /// <param name="first">The totals of the method's first query.</param>
    protected double MeasureSignal(double people, NoisySums first)
    {
        Sensitivity paid = Layout(Ask(Start())!).Sensitivity!.Value;
        return people * paid.Norm / first.Deviation / Math.Sqrt(paid.Share);
    }

    protected abstract RowAnswer Answer(TQuery query);

    protected abstract TState Update(TState state, NoisySums sums);
}

/// <summary>A private method that spends its whole budget on one query.</summary>
internal abstract class SingleRelease : NoisyComputation<NoisySums, string>
{
    public override NoisySums Start() => new([], 0);

    public override string? Ask(NoisySums state) => state.Values is [] ? "" : null;

    protected override NoisySums Update(NoisySums state, NoisySums sums) => sums;
}

[JsonSerializable(typeof(string))]
[JsonSerializable(typeof(NoisySums))]
[JsonSerializable(typeof(RegressionState))]
[JsonSerializable(typeof(BoostingState))]
internal sealed partial class NoisyJson : JsonSerializerContext;
