namespace FedActors.Learning.Processes;

/// <summary>
/// The attempts at one training task. After a lack of memory, it halves the batch, and then the number of trained layers. If
/// every attempt fails, disposal restores the site's limits.
/// </summary>
internal sealed class MemorySearch : IDisposable
{
    private readonly TrainerProcesses _processes;
    private readonly int _site, _rows;
    private readonly bool _mayDropLayers;
    private readonly BatchLimits.Request _batches;
    private bool _hasDroppedLayers;

    /// <param name="rows">The batch that the task would have without a limit.</param>
    public MemorySearch(TrainerProcesses processes, int site, TrainingTask task, int rows)
    {
        (_processes, _site, _rows) = (processes, site, rows);

        // A correction, such as SCAFFOLD's, assumes that every weight has followed its gradient.
        _mayDropLayers =
            task is { AllowsLaterLayers: true, Objective: null or { Correction: null } } && processes.Layers.Count > 1;
        Layers = _mayDropLayers ? processes.Layers.Find(site) : null;
        _batches = processes.Limits.Begin(site, rows, CountRowsMin());
    }

    /// <summary>The number of last layers that the next attempt trains; null for all.</summary>
    public int? Layers { get; private set; }

    /// <summary>The parameters that the next attempt leaves as they are; null if there are none.</summary>
    public string[]? Frozen => Layers is { } layers ? _processes.Layers.ListEarlier(layers) : null;

    /// <inheritdoc cref="BatchLimits.Request.Shortage"/>
    public TrainerException? Shortage => _batches.Shortage;

    /// <summary>Whether the smallest task has also run out of memory.</summary>
    public bool IsExhausted { get; private set; }

    /// <summary>Returns whether the task should be repeated, and reduces it for that.</summary>
    public bool TryAgainAfter(TrainerException error)
    {
        if (error.Classify() != NodeFailure.Memory || (_processes.Ready.CountsLater && !_mayDropLayers))
        {
            return false;
        }

        if (_batches.TryAgainAfter(error))
        {
            return true;
        }

        if (!_mayDropLayers || Layers == 1)
        {
            IsExhausted = true;
            return false;
        }

        (Layers, _hasDroppedLayers) = (((Layers ?? _processes.Layers.Count) + 1) / 2, true);
        return true;
    }

    /// <summary>Returns the site's <c>trainer.batch-max</c> if the user's code has ignored it; otherwise null.</summary>
    public int? FindIgnoredLimit(TrainerMessage.Trained trained) =>
        _processes.Limits.FindStated(_site) is { } stated && (trained.IgnoresBatchSize || trained.LargestBatch > stated)
            ? stated : null;

    /// <summary>Keeps the limits of the attempt that has succeeded, and describes them. Returns null if there are none.</summary>
    public MemoryLimit? Succeed(TrainerMessage.Trained trained)
    {
        int? limit = _processes.Limits.Find(_site);
        bool followsLimit = !trained.IgnoresBatchSize && (trained.LargestBatch == 0 || trained.LargestBatch == limit);
        bool hasCutBatches = limit < _rows && followsLimit;
        var found = new MemoryLimit
        {
            BatchMax = hasCutBatches ? limit : null,
            IsStated = hasCutBatches && limit == _processes.Limits.FindStated(_site),
            Layers = Layers,
        };
        KeepLayers();
        _batches.Succeed(hasTrained: true);
        return found is { BatchMax: null, Layers: null } ? null : found;
    }

    /// <summary>Lets the next task continue the search. Otherwise a search that outlasts a round would never end.</summary>
    public void Interrupt()
    {
        KeepLayers();
        _batches.Keep();
    }

    public void Dispose() => _batches.Dispose();

    /// <summary>Batch normalisation needs two rows, and a script that counts its examples also makes its own batches.</summary>
    private int CountRowsMin()
    {
        if (_processes.Ready.CountsLater)
        {
            return int.MaxValue;
        }

        return _processes.Shape.Statistics.Count > 0 ? 2 : 1;
    }

    private void KeepLayers()
    {
        if (!_hasDroppedLayers)
        {
            return;
        }

        _processes.Layers.Set(_site, Layers);
        _batches.Forget();
        _processes.WarnOfShortage(_site, " even with the smallest batch, so the site now trains only the "
            + $"last {Layers} of its {_processes.Layers.Count} layers.");
    }
}
