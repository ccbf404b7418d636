using FedActors.Analyses.Numerics;
using FedActors.Analyses.StatisticalMethods.Formulas;
using FedActors.Analyses.StatisticalMethods.Survival;

namespace FedActors.Analyses.PrivateMethods;

/// <summary>Kaplan-Meier curves and the log-rank test, from one histogram in which each row has one cell.</summary>
internal sealed class NoisyCurves : SingleRelease
{
    private const int GroupsMax = 20;

    private readonly ModelFrame _frame;
    private readonly TimeGrid _grid;
    private readonly IReadOnlyList<double> _times;
    private readonly string[] _groups;
    private readonly int[] _places;
    private readonly double[] _events;
    private readonly int _intervals, _time, _outcome;

    public NoisyCurves(AnalysisSettings settings, Study study, int bins)
    {
        var formula = Formula.Parse(settings.Text("formula"), isSurvival: true);
        Refuse(formula.Start is not null || settings.Has("start-time"), "a start time");
        Refuse(formula.Strata.Count > 0, "strata()");
        Refuse(Clusters.ReadChoice(settings, formula) == StandardErrors.Robust, "robust");
        Refuse(settings.Has("censored"), "the setting \"censored\"");
        Refuse(settings.Text("interval", "log") != "log", "interval = log-log");
        _frame = new ModelFrame(formula, study, OutcomeKind.Binary, settings.Has("event") ? settings.Text("event") : null);
        (_time, _outcome, _events) =
            (study.PlaceOf(_frame.Time!), study.PlaceOf(_frame.Response.Variable), _frame.Response.Events());
        (_places, _times) = ([.. _frame.Variables.Select(study.PlaceOf)], settings.Numbers("times"));
        double end = study.Columns[_time].Bounds is [0, var upper] ? upper
            : throw new AnalysisException($"the bounds of {_frame.Time!.Name} must be 0 and the end of follow-up.");
        _grid = TimeGrid.Read(settings) ?? new(end / bins);
        _groups = [.. _frame.Variables.Aggregate((IEnumerable<string>)[""], (names, variable) => names.SelectMany(
            _ => variable.Levels!, (name, level) => $"{name}{(name is "" ? "" : ", ")}{variable.Label} = {level}"))
                .Take(GroupsMax + 1)];
        _intervals = _grid.IntervalOf(end) <= PersonPrivacy.CountMax && _groups.Length <= GroupsMax ? (int)_grid.IntervalOf(end)
            : throw new AnalysisException(
                $"private curves allow {GroupsMax} groups and {PersonPrivacy.CountMax} intervals. Use fewer.");
    }

    public override SumLayout Layout(string query) => Vector(_groups.Length * _intervals * 2, norm: 1);

    public override AnalysisResult Finish(NoisySums state)
    {
        NoisyLifeTable[] tables =
            [.. state.Values.Chunk(2 * _intervals).Select(cells => new NoisyLifeTable(cells, state.Deviation))];
        SurvivalCurve[] curves = [.. tables.Zip(_groups, CurveOf)];
        var statistics = new Dictionary<string, double>
        {
            ["rows"] = Whole(state.Values.Sum()), ["events"] = Whole(tables.Sum(table => table.Events.Sum())),
        };
        if (tables.Length > 1 && NoisyLifeTable.LogRank(tables, state.Variance()) is { } test)
        {
            (statistics["logRankChiSquared"], statistics["logRankDegreesOfFreedom"]) = (test, tables.Length - 1);
            statistics["logRankPValue"] = Distributions.ChiSquaredUpper(test, tables.Length - 1);
        }

        string Cell(SurvivalCurve curve, double time) => time < _grid.Width ? "1"
            : curve.Points.ElementAtOrDefault((int)((time / _grid.Width) + 1e-9) - 1) is not { } point ? "-"
            : $"{point.Survival:0.000} ({point.Lower:0.000} to {point.Upper:0.000})";
        IEnumerable<double> times = _times is [] ? Marks().Select(at => _grid.TimeOf(Math.Min(_intervals, at + Stride))) : _times;
        string[] warnings = [.. curves.Where(curve => curve.Points is []).Select(curve =>
            $"The noise hides the group \"{curve.Group}\", so it has no curve or test. Widen the grid, or raise epsilon.")];
        return new($"Kaplan-Meier estimate of {_frame.OutcomeLabel}")
        {
            Formula = _frame.Formula.Text, Statistics = statistics, Warnings = warnings is [] ? null : warnings,
            Curves = [.. curves.Where(curve => curve.Points is not [])],
            Method =
                $"Events and censorings were counted with noise in {_intervals} intervals of {_grid.Width:G6}; later times are "
                + "censored. Confidence intervals and the log-rank test include the noise. A curve ends where the noise hides "
                + $"the number at risk.{_frame.Response.Censoring}",
            Tables = [new("Survival (95% CI)", ["Time", .. curves.Select(curve => curve.Group)],
                [.. times.Select(time => (string[])[$"{time:G6}", .. curves.Select(curve => Cell(curve, time))])])],
        };
    }

    public override IEnumerable<(string Figure, double Margin)> Errors(double people, Func<SumLayout, double> deviationOf) =>
        [($"a survival of 0.5 among {people / _groups.Length:0} people, if few are censored",
            Z * deviationOf(Layout("")) * Math.Sqrt(_intervals / 2.0) * _groups.Length / people)];

    protected override RowAnswer Answer(string query) => (row, sum) =>
    {
        int group =
            _places.Aggregate(0, (before, place) => (before * _frame.Study.Columns[place].Levels!.Count) + (int)row[place]);
        double interval = _grid.IntervalOf(row[_time]);
        bool isEvent = interval <= _intervals && _events[(int)row[_outcome]] == 1;
        sum.Add((2 * ((group * _intervals) + (int)Math.Clamp(interval, 1, _intervals) - 1)) + (isEvent ? 0 : 1), 1);
    };

    private int Stride => (_intervals + 4) / 5;

    private IEnumerable<int> Marks() => Enumerable.Range(0, _intervals).Where(at => at % Stride == 0);

    private SurvivalCurve CurveOf(NoisyLifeTable table, string name)
    {
        (double Survival, double LogError)[] raw = [.. table.Estimates()];
        SurvivalPoint[] points = [.. raw.Select((each, at) =>
        {
            // Noise can make the estimate rise. The mean of its two falling envelopes does not.
            double shown = Math.Min(1, (raw[..(at + 1)].Min(one => one.Survival) + raw[at..].Max(one => one.Survival)) / 2);
            return new SurvivalPoint(_grid.TimeOf(at + 1), shown, Whole(table.AtRisk[at]), Whole(table.Events[at]))
            {
                StandardError = each.Survival * each.LogError,
                Lower = Math.Min(shown, each.Survival * Math.Exp(-Z * each.LogError)),
                Upper = Math.Clamp(each.Survival * Math.Exp(Z * each.LogError), shown, 1),
            };
        })];
        double? Half(Func<SurvivalPoint, double?> value) => Array.Find(points, point => value(point) <= 0.5)?.Time;
        return new(name is "" ? "All" : name, Whole(table.AtRisk[0]), Whole(table.Events.Sum()), points)
        {
            Median = Half(point => point.Survival) is { } median
                ? new(median, Half(point => point.Lower), Half(point => point.Upper)) : null,
            AtRisk = [.. Marks().Select(at => new RiskCount(_grid.TimeOf(at), Whole(table.AtRisk[at])))],
        };
    }
}
