using FedActors.Analyses.Features;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>The contest of models that a run file selects with <c>model.kind = auto</c>.</summary>
internal sealed class AutoMethod : IAnalysisMethod
{
    /// <summary>For scoring a saved forecast, a length in the unit of its steps.</summary>
    public const string StepSetting = "step";

    public string Kind => StudyPlan.AutoKind;

    int IAnalysisMethod.RoundsMax => int.MaxValue;

    /// <summary>Always empty, because this method's settings are derived from the settings of the training run.</summary>
    public IReadOnlyList<AnalysisSetting> Settings => [];

    public AnalysisNeeds Needs(AnalysisSettings settings)
    {
        var options = AutoOptions.Read(settings);
        string label = options.Label is "" ? "the data set's label" : options.Label;
        string families = string.Join(
            " and ", options.Candidates.Select(each => each == AutoOptions.Linear ? "linear models" : "boosted trees"));
        string task =
            options.Horizon is null ? $"predict {label} from the other columns" : $"forecast {label} {options.Horizon} ahead";
        var needs = new AnalysisNeeds($"{families} that compete to {task}", [])
        {
            OptionalColumns = (options.Horizon ?? options.Series) is null ? [] : [options.TimeColumn!, .. options.Known],
            UsesFeatures = true,
            PlansFeatures = true,
            SeriesColumn = options.Series,
            HorizonUnit = ForecastSpan.Parse(options.Horizon ?? settings.Text(StepSetting, ""))?.Unit,
        };
        return options.Label is "" ? needs : needs.WithLabel(options.Label, options.IsRegression || !settings.Has("regression"));
    }

    public Computation Create(AnalysisSettings settings, Study study) =>
        Computation.Of(new AutoTraining(new ContestProblem(AutoOptions.Read(settings), study)), ContestJson.Default);
}
