using System.Numerics;

namespace FedActors.Core.Queries;

/// <summary>
/// Applies the <see cref="CutRule"/> to one site of a study, whose share of the work is one over a power of two. The stride
/// changes only after several sums agree, because each change costs work.
/// </summary>
internal sealed class SiteStride
{
    private const int SumsMin = 3;

    // More work must still leave this margin, or the stride would swing.
    private const double Margin = 1.25;

    private readonly Queue<(double Seconds, double Pace)> _sums = [];
    private int _stride = 1;
    private double _delay;

    // The site's usual task at the latest stride that has been measured.
    private TimedTask? _usual;
    private bool _hasCompared;

    public int Choose()
    {
        if (_sums.Count < SumsMin)
        {
            return _stride;
        }

        int least = RoundUp(_sums.Min(FindStride));
        if (least > _stride)
        {
            return least;
        }

        // A new leader has not seen the last cut, and no further one could show whether it has helped.
        if (!_hasCompared && _sums.Min(FindStride) > Attendee.StrideMax)
        {
            return _stride / 2;
        }

        return Math.Min(_stride, RoundUp(Margin * _sums.Max(FindStride)));
    }

    /// <summary>Adds the time of an answer, for which the site did one part in <paramref name="stride"/> of the work.</summary>
    public void Learn(int stride, double seconds, double pace)
    {
        if (stride != _stride)
        {
            _stride = stride;
            _sums.Clear();
        }

        _sums.Enqueue((seconds, pace));
        if (_sums.Count > SumsMin)
        {
            _sums.Dequeue();
        }

        if (_sums.Count < SumsMin)
        {
            return;
        }

        // Queries differ in size, so only the sums on both sides of a change are compared.
        var usual = new TimedTask(1.0 / stride, _sums.Select(sum => sum.Seconds).Order().ElementAt(SumsMin / 2));
        if (_usual is { } before && before.Work != usual.Work)
        {
            (_delay, _hasCompared) = (CutRule.FindDelay(before, usual), true);
        }

        (_usual, _delay) = (usual, CutRule.ReviseDelay(_delay, usual.Seconds));
    }

    private static int RoundUp(double stride) =>
        (int)BitOperations.RoundUpToPowerOf2((uint)Math.Clamp(Math.Ceiling(stride), 1, Attendee.StrideMax));

    /// <summary>Returns the stride, before rounding, that the rule would have chosen for a sum.</summary>
    private double FindStride((double Seconds, double Pace) sum) =>
        _stride * Math.Max(0, sum.Seconds - _delay) / CutRule.ChooseComputeSeconds(_delay, sum.Pace);
}
