namespace FedActors.Reports.Views;

/// <summary>Turns a computation's remaining steps into time, by the pace of the later half of its phase so far.</summary>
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
            ((int from, long began), (int to, long ended)) = (_steps[(_steps.Count - 1) / 2], _steps[^1]);
            _secondsPerStep = time.GetElapsedTime(began, ended).TotalSeconds / (to - from);
        }

        return _secondsPerStep * outlook.Left is >= 0 and var seconds
            ? new TimeLeft(Math.Max(1, Math.Round(seconds)), MayEndEarly: false)
            : null;
    }
}
