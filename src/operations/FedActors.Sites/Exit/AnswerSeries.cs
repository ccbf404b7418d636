namespace FedActors.Sites.Exit;

/// <summary>
/// Logs the histogram answers of a boosted-tree run in blocks, because a run sends thousands of them. One log entry announces a
/// block before its first answer is sent, and another gives the block's totals afterwards. Thread-safe.
/// </summary>
internal sealed class AnswerSeries(SiteExit exit, TimeProvider time)
{
    private const int AnswersMax = 250;

    private readonly Lock _gate = new();
    private readonly List<SiteLogEntry> _block = [];

    /// <summary>Adds an answer's log entry to the open block, or starts and announces a new block.</summary>
    /// <param name="write">Writes an entry and returns whether that succeeded.</param>
    /// <returns>Whether the answer may be sent.</returns>
    public bool Record(SiteLogEntry answer, Func<SiteLogEntry, bool> write)
    {
        lock (_gate)
        {
            if (_block is not [var first, ..] || _block.Count == AnswersMax
                || (first.Run, first.Masked) != (answer.Run, answer.Masked)
                || !(first.Contents ?? []).SequenceEqual(answer.Contents ?? []))
            {
                Close();
                string summary = $"{answer.Summary}; up to {AnswersMax - 1} more histograms follow and are not logged "
                    + "individually";
                if (!write(answer with { Summary = summary }))
                {
                    return false;
                }
            }

            _block.Add(answer);
            return true;
        }
    }

    /// <summary>
    /// Queues a log entry with the totals of the open block. The block's digest is computed over the answers' digests, one per
    /// line. Answers to follow-ups have none, because no record holds a digest to compare.
    /// </summary>
    public void Close()
    {
        lock (_gate)
        {
            if (_block is [var first, .., var last])
            {
                string digests = string.Concat(_block.Select(answer => answer.Digest is { } digest ? $"{digest}\n" : ""));
                exit.Note(last with
                {
                    Time = time.GetUtcNow(),
                    Summary = $"sent {_block.Count} answers with histograms in rounds {first.Round} to {last.Round}",
                    Bytes = _block.Sum(answer => answer.Bytes),
                    Digest = digests.Length == 0 ? null : $"{Sha256Digest.Of(Encoding.UTF8.GetBytes(digests))}",
                });
            }

            _block.Clear();
        }
    }
}
