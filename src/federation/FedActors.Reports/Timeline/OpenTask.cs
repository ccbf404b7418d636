namespace FedActors.Reports.Timeline;

/// <summary>A task in progress. Only a transfer that was seen, or that follows from a measured speed, is a download.</summary>
/// <param name="model">The model to train; null if it is unknown.</param>
internal sealed class OpenTask(long from, int round, Sha256Digest? model)
{
    private long? _downloadFrom, _trainingFrom, _uploadFrom;

    public long From => from;

    public int Round { get; set; } = round;

    /// <summary>The steps of a full task according to the run's settings; 0 if unknown.</summary>
    public int FullSteps { get; init; }

    /// <summary>The previous round's encoding, which predicts how much smaller than float32 the transfers are.</summary>
    public RoundEncoding? Encoding { get; set; }

    /// <summary>Whether only the link can delay the task's start, as in the simulator.</summary>
    public bool StartsOnArrival { get; set; }

    public bool IsShortened { get; set; }

    public bool IsLate { get; set; }

    /// <summary>Whether the site fell silent or dropped out, so that a missed deadline does not show a straggler.</summary>
    public bool IsUnanswered { get; set; }

    private SiteActivity Work => (IsLate, IsUnanswered, IsShortened) switch
    {
        (true, true, _) => SiteActivity.Untimed,
        (true, _, _) => SiteActivity.Late,
        (_, _, true) => SiteActivity.Shortened,
        _ => SiteActivity.Training,
    };

    public void Hear(long now, TaskSignal signal)
    {
        bool isOther = (signal.Round?.Value ?? Round) != Round || (model is not null && (signal.Blob ?? model) != model);
        if (isOther || _uploadFrom is not null)
        {
            return;
        }

        switch (signal.Kind)
        {
            // A small model arrives with its task. A repeated task is accepted again.
            case TaskSignalKind.Accepted when _downloadFrom is null: _trainingFrom ??= now; break;
            case TaskSignalKind.DownloadBegan: (_trainingFrom, _downloadFrom) = (null, _downloadFrom ?? now); break;
            case TaskSignalKind.DownloadEnded: _trainingFrom = now; break;
            case TaskSignalKind.UploadBegan: _uploadFrom = now; break;
        }
    }

    /// <summary>
    /// Corrects a transfer of which the leader saw less than half, because a buffer or a control message hid the rest.
    /// </summary>
    /// <param name="link">The microseconds that the transfers take at the speeds that the site has measured.</param>
    public void Deliver(long now, (double Download, double Upload) link)
    {
        link = (link.Download * (Encoding?.DownloadBits ?? 32) / 32, link.Upload * (Encoding?.ExpectedUploadBits ?? 32) / 32);
        long upload = _uploadFrom ?? now, training = _trainingFrom ?? upload;
        if (link.Upload > 2 * (now - upload) && link.Upload < now - training)
        {
            _uploadFrom = upload = now - (long)link.Upload;
        }

        if (link.Download > 2 * (training - from) && link.Download < upload - from)
        {
            (_downloadFrom, _trainingFrom) = (from, from + (long)link.Download);
        }
        else if (_downloadFrom is null && link.Download > 0)
        {
            // The model came with the task.
            _downloadFrom = Math.Max(from, training - (long)link.Download);
        }
    }

    public TimelineSpan Until(long now)
    {
        long upload = _uploadFrom ?? now, training = _trainingFrom ?? upload;
        SiteActivity kind = Work;
        var span = new TimelineSpan { From = from, To = now, Round = Round };
        (span.Late, span.Shortened) = (kind == SiteActivity.Late ? 1 : 0, IsShortened ? 1 : 0);
        long download = StartsOnArrival ? from : Math.Min(_downloadFrom ?? training, training);
        span.Times[(int)SiteActivity.Starting] = download - from;
        span.Times[(int)SiteActivity.Downloading] = training - download;
        span.Times[(int)kind] = upload - training;
        span.Times[(int)SiteActivity.Uploading] = now - upload;
        return span;
    }
}
