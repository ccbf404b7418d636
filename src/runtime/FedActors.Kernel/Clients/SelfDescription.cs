namespace FedActors.Core.Clients;

/// <summary>
/// Tracks the hardware capabilities that a client reports, updates the link speeds after each transfer, and detects changes
/// that have not been sent to the aggregator.
/// </summary>
/// <param name="capabilities">The initial capabilities; null to disable capability reporting.</param>
internal sealed class SelfDescription(Capabilities? capabilities)
{
    // The minimum factor by which a link speed must change to be reported again. Speeds vary between transfers, and a smaller
    // change would not affect the site's tasks.
    private const double ChangeMin = 1.25;

    private Capabilities? _now = capabilities;
    private Capabilities? _told;

    public void Downloaded(double? bytesPerSecond) => _now = _now is null || bytesPerSecond is null ? _now : _now with { DownloadBytesPerSecond = bytesPerSecond };

    public void Uploaded(double? bytesPerSecond) => _now = _now is null || bytesPerSecond is null ? _now : _now with { UploadBytesPerSecond = bytesPerSecond };

    /// <summary>
    /// Returns the capabilities to include in the next heartbeat, or null. Capabilities are sent only in the first heartbeat of
    /// a session and after a significant change.
    /// </summary>
    public Capabilities? Tell(bool isFirst)
    {
        bool isNews = isFirst || Differs(_now?.DownloadBytesPerSecond, _told?.DownloadBytesPerSecond) || Differs(_now?.UploadBytesPerSecond, _told?.UploadBytesPerSecond);
        if (!isNews)
        {
            return null;
        }

        _told = _now;
        return _now;
    }

    private static bool Differs(double? now, double? told) =>
        now is { } speed && (told is not { } known || speed > known * ChangeMin || speed < known / ChangeMin);
}
