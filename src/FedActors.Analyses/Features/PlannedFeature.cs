namespace FedActors.Analyses.Features;

/// <summary>A column that each site computes from its table. Its pooled constants are the same at all sites.</summary>
/// <param name="Column">The column of the table from which it is computed.</param>
internal sealed record PlannedFeature(FeatureKind Kind, string Column)
{
    /// <summary>For a feature of the past: the steps between the newest row that it may read and the forecast's origin.</summary>
    public int Lag { get; init; }

    /// <summary>The number of steps in a window, or of seasons in a seasonal mean.</summary>
    public int Length { get; init; }

    /// <summary>For a seasonal mean: the steps of one season.</summary>
    public int Season { get; init; }

    public FeatureReference Reference { get; init; }

    /// <summary>The number of levels; 0 for a number.</summary>
    public int Levels { get; init; }

    public float Mean { get; init; }

    /// <summary>The standard deviation; 0 if the feature is constant or a category.</summary>
    public float Deviation { get; init; }

    /// <summary>The ascending values at which a linear model's curve can bend; null for a straight line.</summary>
    public float[]? Knots { get; init; }

    [JsonIgnore]
    public bool ReadsPast => Kind >= FeatureKind.Past;

    /// <summary>Whether it reads the past, and no planned value of the row itself.</summary>
    [JsonIgnore]
    public bool ReadsOnlyPast => ReadsPast && Kind < FeatureKind.Departure;

    [JsonIgnore]
    public bool NeedsSmoothing => Kind >= FeatureKind.Steadiness || Reference == FeatureReference.Smoothing;

    /// <summary>Trees find these combinations themselves, and would overfit their many levels.</summary>
    [JsonIgnore]
    public bool IsCombination => Kind is FeatureKind.HourOfWeek or FeatureKind.HourAndWeekend;
}

[JsonConverter(typeof(JsonStringEnumConverter<FeatureKind>))]
internal enum FeatureKind
{
    /// <summary>The row's own cell.</summary>
    Value,
    TimeOfDay,
    Weekday,
    DayOfMonth,
    DayOfYear,
    HourAndWeekend,
    HourOfWeek,

    /// <summary>The latest known value of the series.</summary>
    Past,

    /// <summary>The mean of a window.</summary>
    Mean,

    /// <summary>The standard deviation of a window.</summary>
    Spread,

    /// <summary>The mean of the values at the same point of earlier seasons.</summary>
    SeasonalMean,

    /// <summary>The logarithm of the steps since the origin.</summary>
    Step,

    /// <summary>The smoothed forecast of an amount over its error, on a logarithmic scale.</summary>
    Steadiness,

    /// <summary>The scaled error of smoothing at the origin, which fades with the steps.</summary>
    LastError,

    /// <summary>The scaled difference of a planned value from its own smoothed forecast, which the label's implies.</summary>
    Departure,

    /// <summary>That difference, in the unit in which it changes an amount by a fixed share.</summary>
    ProportionalDeparture,
}

/// <summary>What a feature of the past is measured against. That lets series of different levels share one model.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<FeatureReference>))]
internal enum FeatureReference
{
    None,

    /// <summary>The feature is the difference from the series' latest value.</summary>
    Latest,

    /// <summary>The feature is the difference from the series' level.</summary>
    LevelDifference,

    /// <summary>The feature is the logarithm of the ratio to the series' level.</summary>
    LevelRatio,

    /// <summary>The feature is the difference from the smoothed forecast, in units of that forecast's error.</summary>
    Smoothing,
}
