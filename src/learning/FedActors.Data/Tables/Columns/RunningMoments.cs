namespace FedActors.Data.Tables.Columns;

/// <summary>Accumulates the mean and variance of a stream of numbers.</summary>
/// <remarks>
/// Blocks are merged as in T. Chan, G. Golub and R. LeVeque, "Updating formulae and a pairwise algorithm for computing sample
/// variances", 1979.
/// </remarks>
internal struct RunningMoments
{
    private const int BlockLength = 1024;

    // The sums of each block of numbers are taken relative to the mean of the earlier blocks. This avoids both a division per
    // number and the cancellation error of plain sums.
    private double _origin, _sum, _squares, _mean, _total;
    private long _counted;
    private int _open;

    public readonly long Count => _counted + _open;

    public double Least { get; private set; }

    public double Greatest { get; private set; }

    /// <summary>Returns the mean and the sum of squared deviations from it.</summary>
    public (double Mean, double Squares) Moments()
    {
        Close();
        return (_mean, _total);
    }

    /// <summary>
    /// The fast path for adding a number between the current minimum and maximum. Returns false and adds nothing if the number
    /// is outside that range or falls at a block boundary.
    /// </summary>
    public bool AddWithin(double value)
    {
        if (!(value >= Least && value <= Greatest) || _open == 0 || _open >= BlockLength - 1)
        {
            return false;
        }

        double distance = value - _origin;
        _sum += distance;
        _squares += distance * distance;
        _open++;
        return true;
    }

    /// <summary>Adds a number, and returns whether it is a new minimum or maximum.</summary>
    public bool Add(double value)
    {
        if (_open == 0)
        {
            _origin = _counted == 0 ? value : _mean;
        }

        double distance = value - _origin;
        _sum += distance;
        _squares += distance * distance;
        if (++_open == BlockLength)
        {
            Close();
        }

        if (value >= Least && value <= Greatest)
        {
            return false;
        }

        bool isFirst = Count == 1;
        Least = isFirst ? value : Math.Min(Least, value);
        Greatest = isFirst ? value : Math.Max(Greatest, value);
        return true;
    }

    private void Close()
    {
        if (_open == 0)
        {
            return;
        }

        double mean = _sum / _open, squares = Math.Max(0, _squares - (_sum * mean)), apart = _origin + mean - _mean;
        long all = _counted + _open;
        _total = _counted == 0 ? squares : _total + squares + (apart * apart * _counted * _open / all);
        _mean = _counted == 0 ? _origin + mean : _mean + (apart * _open / all);
        (_counted, _open, _sum, _squares) = (all, 0, 0, 0);
    }
}
