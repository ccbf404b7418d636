namespace FedActors.Reports.Tabular.Studies;

/// <summary>Turns a computation's remaining steps into time, by the median pace of the later half of its phase so far.</summary>
internal sealed class OutlookClock(TimeProvider time)
{
    // The first steps of a phase prepare it, and say little about the later ones.
    private const int StepsMin = 4;

    private readonly List<(int Done, long At)> _steps = [];
    private int _phase = -1;
    private double? _secondsPerStep;

    /// <summary>Returns null until the pace and the size of the run are known.</summary>
    public TimeLeft? Observe(RunOutlook outlook)
    {
        if (outlook.Phase != _phase || (_steps is [.., var last] && outlook.Done < last.Done))
        {
            _steps.Clear();
            _phase = outlook.Phase;
        }

        if (_steps is [] || outlook.Done > _steps[^1].Done)
        {
            _steps.Add((outlook.Done, time.GetTimestamp()));
        }

        if (_steps.Count > StepsMin)
        {
            (int Done, long At)[] recent = [.. _steps.Skip((_steps.Count - 1) / 2)];
            double[] paces = [.. recent.Zip(recent.Skip(1), MeasurePace).Order()];
            _secondsPerStep = paces[(paces.Length - 1) / 2];
        }

        return _secondsPerStep * outlook.Left is >= 0 and var seconds
            ? new TimeLeft(Math.Max(1, Math.Round(seconds)), MayEndEarly: false)
            : null;
    }

    private double MeasurePace((int Done, long At) from, (int Done, long At) to) =>
        time.GetElapsedTime(from.At, to.At).TotalSeconds / (to.Done - from.Done);
}
