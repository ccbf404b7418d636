namespace FedActors.Analyses.SavedModels.Inference;

/// <summary>Predicts one of two classes whenever its probability reaches a cut-off, and scores those predictions.</summary>
internal sealed class CutOffPredictor(IPredictor model, IReadOnlyList<string> classes, int flagged, double cutOff) : IPredictor
{
    private readonly ScoreCounts _counts = ScoreCounts.ForClasses(2);
    private long _flags;

    public long Rows => model.Rows;

    public long Unscored => model.Unscored;

    public long History => model.History;

    public bool IsFloat64 => model.IsFloat64;

    public ExplanationNames? Explains => model.Explains;

    public IReadOnlyList<string> Warnings => model.Warnings;

    public IReadOnlyList<string> Notes => [.. model.Notes, DescribeFlags()];

    public ModelMetrics? Metrics => _counts.Examples > 0 ? ModelMetrics.Of(_counts, classes) : null;

    /// <param name="option">The value of <c>--cut-off</c>: a probability, optionally after a class and an equals sign.</param>
    public static CutOffPredictor Create(IPredictor model, IReadOnlyList<string> classes, string option)
    {
        if (classes.Count != 2)
        {
            string predicted = classes.Count == 0 ? "a number" : $"{classes.Count} classes";
            throw new UsageException(
                $"--cut-off needs a model with two classes, but this one predicts {predicted}. Remove the option.");
        }

        int sign = option.LastIndexOf('=');
        int flagged = sign < 0 ? 1 : classes.ToList().FindIndex(name => CategoryKey.Of(name) == CategoryKey.Of(option[..sign]));
        string number = option[(sign + 1)..];
        bool isNumber = double.TryParse(number, NumberStyles.Float, CultureInfo.InvariantCulture, out double cutOff);
        if (flagged < 0 || !isNumber || cutOff is not (>= 0 and <= 1))
        {
            throw new UsageException($"--cut-off is {option}; expected the class \"{classes[0]}\" or \"{classes[1]}\" and a "
                + $"probability from 0 to 1, as in {classes[1]}=0.05.");
        }

        return new CutOffPredictor(model, classes, flagged, cutOff);
    }

    public IEnumerable<Prediction> Run() => model.Run().Select(row => row.Problem is null ? Decide(row) : row);

    private string DescribeFlags()
    {
        string flags = $"the cut-off flags {_flags} as \"{classes[flagged]}\", where P({classes[flagged]}) is at least {cutOff}";
        return Metrics?.Classes?[flagged] is { } known
            ? $"{flags}; it finds {known.Found} of {known.Examples} known cases"
            : flags;
    }

    private Prediction Decide(Prediction row)
    {
        int predicted = row.Scores[flagged] >= cutOff ? flagged : 1 - flagged;
        _flags += predicted == flagged ? 1 : 0;
        if (row.Truth >= 0)
        {
            _counts.Add(row.Truth, [.. row.Scores], predicted);
        }

        return row with { Class = predicted };
    }
}
