namespace FedActors.Storage.Audit;

/// <summary>The findings and statistics of an audit.</summary>
/// <param name="Findings">The findings in journal order; at most <see cref="StoreAudit.FindingsMax"/>.</param>
/// <param name="FindingsLeftOut">The number of findings that were omitted because the limit was reached.</param>
/// <param name="RoundsRecomputed">
/// The number of rounds whose update norm was recomputed, which requires both models to be stored.
/// </param>
/// <param name="Receipts">The number of receipts whose signature was verified against their embedded certificate.</param>
/// <param name="Charges">The number of privacy charges that were recomputed.</param>
/// <param name="HasCheckedSigners">
/// Whether the receipts' certificates were validated against the federation's root certificates. If not, the receipts could be
/// forged.
/// </param>
internal sealed record AuditReport(
    IReadOnlyList<AuditFinding> Findings, int FindingsLeftOut, int Runs, long Rounds, int Blobs, int RoundsRecomputed,
    long Receipts = 0, long Charges = 0, bool HasCheckedSigners = false)
{
    /// <summary>Whether the audit found no lost or modified committed data.</summary>
    public bool IsSound => FindingsLeftOut == 0 && Findings.All(finding => finding.Severity != AuditSeverity.Damage);
}

/// <summary>One finding of an audit.</summary>
/// <param name="RunId">The affected run; null if the finding concerns the whole store.</param>
/// <param name="Round">The affected round; null if the finding does not concern a single round.</param>
internal sealed record AuditFinding(AuditSeverity Severity, string? RunId, RoundNumber? Round, string Sentence)
{
    public override string ToString() =>
        $"{Severity.ToString().ToLowerInvariant()}: {(RunId is null ? "" : $"run {RunId}: ")}{(Round is null ? "" : $"round {Round}: ")}{Sentence}";
}

/// <summary>The severity of a finding.</summary>
internal enum AuditSeverity
{
    /// <summary>Informational; nothing is wrong.</summary>
    Note,

    /// <summary>Unexpected, but no committed round is affected.</summary>
    Warning,

    /// <summary>Committed data was lost or modified.</summary>
    Damage,
}

/// <summary>Collects findings up to a limit.</summary>
internal sealed class AuditNotes(int findingsMax)
{
    private readonly List<AuditFinding> _findings = [];

    public IReadOnlyList<AuditFinding> Findings => _findings;

    public int LeftOut { get; private set; }

    public void Damage(string? run, RoundNumber? round, string sentence) => Add(AuditSeverity.Damage, run, round, sentence);

    public void Warning(string? run, RoundNumber? round, string sentence) => Add(AuditSeverity.Warning, run, round, sentence);

    public void Note(string? run, RoundNumber? round, string sentence) => Add(AuditSeverity.Note, run, round, sentence);

    /// <summary>Records a damage finding unless the condition holds.</summary>
    public void Require(bool holds, string run, RoundNumber round, string sentence)
    {
        if (!holds)
        {
            Damage(run, round, sentence);
        }
    }

    private void Add(AuditSeverity severity, string? run, RoundNumber? round, string sentence)
    {
        if (_findings.Count < findingsMax)
        {
            _findings.Add(new AuditFinding(severity, run, round, sentence));
        }
        else
        {
            LeftOut++;
        }
    }
}
