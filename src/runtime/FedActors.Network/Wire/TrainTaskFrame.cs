using System.ComponentModel.DataAnnotations;
using System.ComponentModel;

namespace FedActors.Network.Wire;

/// <summary>The wire form of <see cref="ClientMessage.TrainTask"/>, with the model inline if it is small.</summary>
internal sealed record TrainTaskFrame(
    TaskKey Task,
    Sha256Digest Model,
    ulong RunSeed,
    LocalTraining Training,
    [property: Range(0, TrainTaskFrame.TimeMax)] long TimeLeftMs,
    [property: Range(0, TrainTaskFrame.TimeMax)] long? TrainForMs,
    RoundNumber? LastCounted,
    MaskedTerms? Masked,
    RunTerms? Terms,
    DeferredUpdate? HandIn,
    [property: DefaultValue(false)] bool IsKept,
    RecordLink? After,
    [property: MaxLength(TrainTaskFrame.TraceMax)] string? Trace,
    RegionTerms? Region,
    QueryTerms? Query,
    [property: Range(1, int.MaxValue)] int? StepsExpected,
    [property: MaxLength(EnclosedBody.BytesMax)] EnclosedBody? Enclosed) : IFrame
{
    // The longest duration in milliseconds that both sides can represent: TimeSpan.MaxValue, rounded down.
    public const long TimeMax = long.MaxValue / TimeSpan.TicksPerMillisecond;
    private const int TraceMax = 128;

    public static TrainTaskFrame Of(ClientMessage.TrainTask task, EnclosedBody? enclosed) => new(
        task.Key, task.Model, task.RunSeed, task.Local, Milliseconds(task.TimeLeft), task.TrainFor is { } time ? Milliseconds(time) : null, task.LastCounted,
        task.Masked is null ? null : MaskedTerms.Of(task), task.Terms, task.Deferred, task.IsKept, task.After, task.Trace, task.Region is { } region ? RegionTerms.Of(region) : null,
        task.Query is { } query ? QueryTerms.Of(query) : null,
        task.StepsExpected, enclosed);

    public WireMessage ToMessage() => new WireMessage.FromSeed(
        new ClientMessage.TrainTask(
            Task, Model, RunSeed, Training, Time(TimeLeftMs), TrainForMs is { } time ? Time(time) : null, Masked?.Of(Task, Model), Terms, HandIn, IsKept, LastCounted)
        {
            After = After, Trace = Trace, Region = Region?.ToOrder(), Query = Query?.ToTask(),
            StepsExpected = StepsExpected,
        },
        Enclosed);

    private static long Milliseconds(TimeSpan time) => Math.Clamp((long)time.TotalMilliseconds, 0, TimeMax);

    private static TimeSpan Time(long milliseconds) => new(milliseconds * TimeSpan.TicksPerMillisecond);
}

/// <summary>
/// The wire form of <see cref="MaskedTask"/>. Round, attempt and model come from the enclosing task. The client's state machine
/// validates the settings.
/// </summary>
internal sealed record MaskedTerms(
    [property: MaxLength(SecAggSetting.RunIdLengthMax)] string RunId,
    [property: Range(1, int.MaxValue)] int Dimension,
    [property: Range(32, 64)] int RingBits,
    [property: Range(double.Epsilon, double.MaxValue)] float ValueMax,
    [property: Range(1, long.MaxValue)] long WeightMax,
    [property: Range(-64, 64)] int Exponent,
    long NoiseMax,
    [property: Range(SecAggSetting.PairSize, WireLimits.MaskedCohortMax)] int CohortMax,
    [property: Range(1, WireLimits.NeighboursMax)] int Degree,
    [property: Range(1, WireLimits.NeighboursMax)] int Threshold,
    [property: Range(1, WireLimits.MaskedCohortMax)] int SurvivorsMin,
    [property: Range(0, WireLimits.MaskedCohortMax)] int ColludersMax,
    [property: Range(1, long.MaxValue)] long? NoiseDeviation,
    [property: DefaultValue(NoiseKind.DiscreteGaussian)] NoiseKind Noise,
    [property: Range(1, long.MaxValue)] long? CountDeviation,
    [property: DefaultValue(0), Range(PaillierPublicKey.BitsMin, PaillierPublicKey.BitsMax)] int KeyBits,
    [property: DefaultValue(0), Range(0, MetricDigits.SlotsMax)] int MetricSlots = 0,
    [property: MaxLength(RingLayout.PartsMax * RingLayout.PartBytes)] byte[]? Layout = null,
    [property: MaxLength(OpenedSum.BytesMax)] byte[]? Repeats = null)
{
    public static MaskedTerms Of(ClientMessage.TrainTask task)
    {
        (SecAggSetting setting, RingEncoding ring) = (task.Masked!.Setting, task.Masked.Setting.Encoding);
        Invariant.Require(setting.Round == task.Key.Round && setting.Attempt == task.Key.Attempt && setting.Model == task.Model);
        return new MaskedTerms(
            setting.RunId, setting.Dimension, ring.RingBits, ring.ValueMax, ring.WeightMax, ring.Exponent, ring.NoiseMax, setting.CohortMax, setting.Degree, setting.Threshold,
            setting.SurvivorsMin, setting.ColludersMax, task.Masked.NoiseDeviation, task.Masked.Noise, task.Masked.CountDeviation, setting.KeyBits,
            setting.MetricSlots, setting.Layout?.ToBytes(), setting.Repeats?.ToBytes());
    }

    public MaskedTask Of(TaskKey task, Sha256Digest model) => new(
        new SecAggSetting
        {
            RunId = RunId,
            Round = task.Round,
            Attempt = task.Attempt,
            Model = model,
            Dimension = Dimension,
            Encoding = new RingEncoding(RingBits, ValueMax, WeightMax, Exponent, NoiseMax),
            CohortMax = CohortMax,
            Degree = Degree,
            Threshold = Threshold,
            SurvivorsMin = SurvivorsMin,
            ColludersMax = ColludersMax,
            KeyBits = KeyBits,
            MetricSlots = MetricSlots,
            Layout = Layout is { Length: > 0 } ? RingLayout.Read(Layout) : null,
            Repeats = Repeats is { Length: > 0 } ? ReadSum(Repeats) : null,
            CountsClip = CountDeviation is not null,
        },
        NoiseDeviation, Noise, CountDeviation);

    private static OpenedSum ReadSum(byte[] bytes) => OpenedSum.ReadAll(bytes) is [var sum] ? sum
        : throw new WireException(Reasons.Malformed, "train-task: \"repeats\" must describe exactly one sum.");
}

/// <summary>The wire form of a <see cref="RegionOrder"/> within a task.</summary>
/// <param name="ExamplesMax">The number of examples that the region announced.</param>
/// <param name="ValueMax">The bound on each value of one site's update.</param>
/// <param name="CentreWeightMax">The bound on one site's weight.</param>
/// <param name="RoundWeightMax">
/// The bound on the total weight of all sites in the round, including those of other regions.
/// </param>
/// <param name="Exponent">The fixed-point scale exponent s: the integer 1 in the sum represents the value 2^-s.</param>
/// <param name="Numbers">The number of additional values that accompany the model.</param>
/// <param name="NumberMax">
/// The bound on the magnitude of the additional values that accompany the model; 0 if there are none.
/// </param>
internal sealed record RegionTerms(
    [property: Range(1, long.MaxValue)] long ExamplesMax,
    [property: Range(1, long.MaxValue)] long WeightMax,
    [property: Range(float.Epsilon, float.MaxValue)] float ValueMax,
    [property: Range(1, FixedPointScale.WeightEnd - 1)] long CentreWeightMax,
    [property: Range(1, long.MaxValue)] long RoundWeightMax,
    [property: Range(-256, 256)] int Exponent,
    [property: DefaultValue(0)] int Numbers,
    [property: DefaultValue(0f), Range(0, float.MaxValue)] float NumberMax)
{
    public static RegionTerms Of(RegionOrder order) => new(
        order.ExamplesMax, order.WeightMax, order.Scale.ValueMax, order.Scale.WeightMax, order.Scale.WeightTotalMax, order.Scale.Exponent, order.Scale.Numbers, order.Scale.NumberMax);

    /// <exception cref="WireException">The bounds do not describe a valid scale.</exception>
    public RegionOrder ToOrder()
    {
        if (RoundWeightMax < CentreWeightMax || Numbers > 0 != NumberMax > 0)
        {
            throw new WireException(Reasons.Malformed, "train-task: \"region\" has inconsistent bounds.");
        }

        var finest = FixedPointScale.For(ValueMax, CentreWeightMax, RoundWeightMax);
        return finest.Exponent >= Exponent ? new RegionOrder(finest.CoarsenedTo(Exponent).WithNumbers(Numbers, NumberMax), ExamplesMax, WeightMax)
            : throw new WireException(Reasons.Malformed, $"train-task: the \"exponent\" of \"region\" is {Exponent}, so the "
                + $"region's sum could overflow; the maximum is {finest.Exponent}.");
    }
}
