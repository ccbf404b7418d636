namespace FedActors.Cli.Demo;

/// <summary>What one demo has observed and measured.</summary>
/// <param name="BeforeJoin">The scores of the federation's model before the late site started.</param>
internal sealed record DemoResult(
    DemoScores BeforeJoin, DemoScores Federation, IReadOnlyList<(DemoSite Site, DemoScores Scores)> Alone)
{
    private const double AccuracyMin = 0.95, LeadMin = 0.2, RecallMin = 0.8;

    /// <summary>The digit of the closing prediction, which only the late site has.</summary>
    public static int ShownDigit => DemoSite.Newcomer.Digits[0];

    /// <summary>The first test image of <see cref="ShownDigit"/>.</summary>
    public int ShownImage => Federation.Images.Labels.IndexOf(ShownDigit);

    public IReadOnlyList<DemoEvent> Events { get; init; } = [];

    public int Rounds { get; init; }

    public int RoundsAfterRestart { get; init; }

    public string EndDetail { get; init; } = "";

    public string ModelDigest { get; init; } = "";

    /// <summary>Returns why the figures do not support the story, or null if they do.</summary>
    public string? Validate()
    {
        if (Federation.On([DemoSite.DropoutDigit]).Accuracy is not >= RecallMin)
        {
            return $"the model has forgotten the digit {DemoSite.DropoutDigit}, which only {DemoSite.Dropout.Name} has";
        }

        double? accuracy = Federation.Overall.Accuracy;
        (DemoSite best, DemoScores alone) = Alone.MaxBy(site => site.Scores.Overall.Accuracy);
        IReadOnlyList<int> late = DemoSite.Newcomer.Digits;
        string reads = $"the federation's model reads {Figures.Percent(accuracy)} of the test images";
        return !(accuracy > AccuracyMin) ? $"{reads}; expected more than {Figures.Percent(AccuracyMin)}"
            : accuracy - alone.Overall.Accuracy < LeadMin
                ? $"{reads}, but {best.Name} alone already reads {Figures.Percent(alone.Overall.Accuracy)}"
            : Federation.On(late).Accuracy - BeforeJoin.On(late).Accuracy < LeadMin
                ? $"the model has not learnt its digits from {DemoSite.Newcomer.Name}"
            : Federation.Predict(ShownImage).Digit is var predicted && predicted != ShownDigit
                ? $"the federation's model takes the first test image of {ShownDigit} for {predicted}"
            : null;
    }
}

/// <param name="Name">The event's name in the JSON output.</param>
/// <param name="Seconds">The time since the demo began.</param>
internal sealed record DemoEvent(string Name, string? Site, int Round, double Seconds, string Text);
