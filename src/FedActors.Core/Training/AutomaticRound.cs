namespace FedActors.Core.Training;

/// <summary>
/// Turns the decisions of automatic training into one round's settings: the sites' tasks and the server's step. Decision
/// record 41 gives the reasons for the constants.
/// </summary>
internal sealed class AutomaticRound(RunOptions options, TrainingControl control, int round)
{
    // A run has enough local work to pass this often over its rows.
    private const double Passes = 20;

    // With fewer rounds than these, local training must do more of the work.
    public const int NetworkRoundsMin = 100;
    private const int LinearRoundsMin = 30, DenseRoundsMin = 50;

    private const int AnnealRoundsMin = 100, ImagesMin = 2000;

    // With fewer rows to validate a network, or for each of its inputs, chance can pass for a gain.
    private const int ValidationRowsMin = 50, RowsPerInputMin = 30;

    // The server rescales a gradient, so this only keeps updates within the usual clipping norms.
    private const double GradientStep = 0.1;

    private const double AdamRate = 0.001;

    // Late updates and compression errors of long tasks are far larger than a short task's update, so Adam must forget them.
    private const int RoundsToForget = 2;

    private readonly AutomaticTraining _may = options.Automatic!;

    /// <summary>The round at which annealing ends.</summary>
    public int LastRound => control.AnnealsAfter is not { } from || !_may.ChoosesEnd ? options.RoundsMax
        : (int)Math.Min(options.RoundsMax, from + CountAnnealingRounds(from));

    /// <summary>The factor on the server's step. It falls to zero in the second half of annealing.</summary>
    public double ServerRate => !_may.ChoosesServerRate ? 1 : control.Rate * ShiftRate
        * (control.AnnealsAfter is { } from
            ? Math.Min(1, 2.0 * Math.Max(1, LastRound + 1 - round) / Math.Max(1, LastRound - from)) : 1);

    public LocalTraining Local
    {
        get
        {
            if (control.LongSteps is { } steps)
            {
                return PlanLongTask(steps);
            }

            return SumsGradients ? PlanGradient() : OwnTasks.Adapt(options, control, PlanShortTask());
        }
    }

    /// <summary>The rounds that the preferred method needs, if the run states fewer; otherwise null.</summary>
    public int? RoundsNeeded => _may.ChoosesLocalRate && options.RoundsMax < RoundsMin ? RoundsMin : null;

    private int RoundsMin => _may switch
    {
        { IsLinear: true } => LinearRoundsMin,
        { SumsGradients: true } => DenseRoundsMin,
        _ => NetworkRoundsMin,
    };

    private Protection? Protection => control switch
    {
        // The round retreats to the model that is to teach.
        { TakesConvexSteps: true } => null,
        { Protection.Classes: not null } when !_may.Distils => null,
        _ => control.Protection,
    };

    /// <summary>Each shift pulls the model its own way, so ever shorter steps average over the shifts.</summary>
    private double ShiftRate => (Protection?.Share ?? 1) / (control.Missing is null ? 1 : control.Handovers ?? 1);

    /// <summary>The number of this round among those of <see cref="AveragedAdam"/>.</summary>
    private int Age => control switch
    {
        { Convex.Fallback: { } fallback } => Math.Max(1, round - fallback.After),
        { LongTasks.End: { } end } => Math.Max(1, round - end.After - RoundsToForget),
        _ => round,
    };

    private double Unexplained => control.History is { First: > 0 } losses ? Math.Min(1, losses.Best / losses.First) : 1;

    private int Pass => options.Local.StepsPerPass(control.SiteRows);

    private int Steps => !_may.ChoosesSteps ? options.Local.StepsOn(control.SiteRows)
        : (int)Math.Max(Math.Max(2, Math.Sqrt(Pass)), Pass * Math.Min(5, Passes / options.RoundsMax));

    private bool SumsGradients => _may.SumsGradients && options.RoundsMax >= RoundsMin;

    /// <summary>The factor on the local rate. A low rate keeps unlike sites from drifting, but needs many rounds.</summary>
    private double Haste => options.Local.Optimizer == LocalOptimizer.Adam ? 1
        : Math.Clamp((double)NetworkRoundsMin * NetworkRoundsMin / options.RoundsMax / options.RoundsMax, 1, 25);

    public AveragedAdam.Terms ServerTerms(ModelShape shape, double gain)
    {
        if (control.TakesLongTasks)
        {
            return new(shape, round, Work: 1, Averaging: 0.8, Forgetting: 0, RateOf: _ => 0, gain, Decay: 0) { Stride = 2 };
        }

        double work = SumsGradients ? GradientStep : Local.LearningRate * LocalWork.Of(Steps, options.Local);

        // Weight decay would erase the weights that only the absent classes need.
        double decay = _may.ChoosesDecay && Protection?.Classes is null ? control.Decay * PriorOf(shape) / CountRows(shape) : 0;
        if (SumsGradients && _may.IsLinear)
        {
            return new(shape, Age, work, 0.97, 0.001, inputs => WarmUp(10) * Math.Min(1, 6 / Math.Sqrt(inputs)), Gain: 0, decay);
        }

        double averaging = _may.Family == ModelFamily.Own ? 0.8 : 0.9;
        return new(shape, Age, work, averaging, 0.01, inputs => NetworkRate(inputs, shape), SumsGradients ? 0 : gain, decay);
    }

    /// <summary>
    /// Whether a new dense network has few rows for each input, and leaves most of the label unexplained. Adam moves the weights
    /// of useless inputs as fast as the others, so its usual steps would learn the noise together with the signal.
    /// </summary>
    public bool MayFitNoise(ModelShape shape) =>
        SumsGradients && _may is { Family: ModelFamily.Network, IsPretrained: false } && control.AnnealsAfter is null
        && control.Rows < (long)RowsPerInputMin * shape.Tensors[0].Dimensions[^1] && Unexplained > 0.5;

    /// <remarks>A node of an earlier release ignores the gradient step. Its steps at this rate come close to it.</remarks>
    private LocalTraining PlanGradient() => options.Local with
    {
        Epochs = 1,
        StepsMax = _may.IsLinear ? 0 : Steps,
        LearningRate = GradientStep / (_may.IsLinear ? Pass : Steps),
        Automatic =
            new(control.AnnealsAfter is null, MayLowerRate: false) { GradientStep = GradientStep, Protection = Protection },
    };

    private LocalTraining PlanShortTask() => options.Local with
    {
        Epochs = _may.ChoosesSteps ? Math.Min(Steps, options.Local.Epochs) : options.Local.Epochs,
        StepsMax = _may.ChoosesSteps ? Steps : options.Local.StepsMax,
        LearningRate = options.Local.LearningRate * (_may.ChoosesLocalRate ? control.Rate * Haste : 1),
        Automatic = new(control.AnnealsAfter is null, _may.ChoosesLocalRate) { Protection = Protection },
    };

    private LocalTraining PlanLongTask(int steps) => options.Local with
    {
        Epochs = Math.Min(steps, options.Local.Epochs), StepsMax = steps, Optimizer = LocalOptimizer.Adam,
        LearningRate = AdamRate, Automatic = new(Validates: true, MayLowerRate: true),
    };

    /// <summary>The changes of all weights add up in the output, so wide layers and deep networks get lower rates.</summary>
    private double NetworkRate(int inputs, ModelShape shape)
    {
        int layers = shape.Tensors.Count(tensor => tensor.Dimensions.Count > 1);
        double factor = MayFitNoise(shape) ? 0.1 : Math.Clamp(9.0 / Math.Max(1, layers * layers * layers), 0.25, 2);
        double root = Math.Sqrt(Math.Max(16, inputs));
        return WarmUp(3) * factor / (root * Math.Sqrt(root));
    }

    private double CountAnnealingRounds(int from) => _may switch
    {
        { RoundsWithoutValidation: { } rounds } => Math.Max(from, rounds - from),
        { IsLinear: true } => Math.Max(AnnealRoundsMin, from),
        _ => Math.Max(AnnealRoundsMin, Passes * Pass / Steps),
    };

    private double WarmUp(int rounds) => Math.Min(1, (double)Age / rounds);

    /// <summary>
    /// The precision of the Gaussian prior on the weights. A linear model's coefficients have unit variance; two softmax
    /// outputs share one coefficient. A network's prior weakens as the data explain more of the label.
    /// </summary>
    private double PriorOf(ModelShape shape)
    {
        return _may.Family switch
        {
            ModelFamily.LinearRegression => 2 * Unexplained,
            ModelFamily.LinearClassifier => shape.Tensors[0].Dimensions[0] == 2 ? 2 : 1,
            _ => NeedsStrongPrior(shape) ? 20 : 7 * Math.Sqrt(Unexplained),
        };
    }

    /// <summary>Without enough validation rows, only the prior prevents overfitting.</summary>
    private bool NeedsStrongPrior(ModelShape shape) =>
        control.AnnealsAfter is not null || CountRows(shape) < ValidationRowsMin * AutomaticTask.Folds;

    /// <summary>
    /// Returns the rows among which the prior is divided. Among few images, it would erase the filters that a small class needs.
    /// </summary>
    private long CountRows(ModelShape shape) =>
        shape.Tensors.Any(tensor => tensor.Dimensions.Count > 2) ? Math.Max(ImagesMin, control.Rows) : control.Rows;
}
