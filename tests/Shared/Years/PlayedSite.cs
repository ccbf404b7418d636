using FedActors.Analyses.Primitive;
using FedActors.Analyses.Studies;
using FedActors.Computations.Agreement;
using FedActors.Configuration.Tabular;
using FedActors.Data.Sources;
using FedActors.Node;
using FedActors.Sites.Admission;
using FedActors.Sites.Disclosures;
using FedActors.Sites.Records;
using FedActors.Sites.Terms;
using Microsoft.Extensions.Logging.Abstractions;

namespace Shared.Years;

/// <summary>A site with an invited node's default policy, which reviews and answers studies with the node's own code.</summary>
internal sealed class PlayedSite : IDisposable
{
    private readonly string _folder;
    private readonly SiteLog _log = new(Stream.Null);
    private SiteContext _node;
    private string? _lastRun;

    public PlayedSite(string folder, string name, DrawnTable table, bool hasKey)
    {
        (_folder, Name, Table) = (Directory.CreateDirectory(Path.Combine(folder, name)).FullName, name, table);
        File.WriteAllText(Path.Combine(_folder, "node.conf"), $$"""
            node { seeds = ["https://localhost:1"], state = state }
            data { source = csv, csv.file = rows.csv }
            {{(hasKey ? $"data.table.{DrawnTable.Key}.role = row-key" : "")}}
            """);
        _node = Start();
    }

    public string Name { get; }

    public DrawnTable Table { get; }

    /// <summary>The rows of the latest answer, with their sides.</summary>
    public StudyTable? Admitted { get; private set; }

    private string State => Path.Combine(_folder, "state");

    private string Backup => Path.Combine(_folder, "backup");

    public void Export(int month) => Table.Export(month, Path.Combine(_folder, "rows.csv"));

    public void Restart() => _node = Start();

    public void BackUp() => Copy(State, Backup);

    /// <summary>Replaces the node's state by its backup, or by nothing if it has none.</summary>
    public void Restore()
    {
        Directory.Delete(State, recursive: true);
        Copy(Directory.CreateDirectory(Backup).FullName, State);
        Restart();
    }

    public void Reset()
    {
        Directory.Delete(State, recursive: true);
        (_node, _lastRun) = (Start(), null);
    }

    public SiteRun Review(RunDescription run)
    {
        SiteRun part = new RunReview(_node, "", NullLogger.Instance) { LastRun = _lastRun }.Examine(run.Run, run);
        _lastRun = part.IsAccepted ? run.Run : _lastRun;
        return part;
    }

    public StudyAnswerer Join(SiteRun part, StudyOptions run, Study study)
    {
        var cohort = new CohortGuard(part, study.Sites, core: null, _node.Ledgers.Studies(part.Options), NullLogger.Instance);
        var guard = new StudyGuard(part, cohort, _node.Ledgers, NullLogger.Instance);
        return new(run.Plan, run.Methods, part.Data!.Study!.Table, new StudySite(Name)
        {
            CellMin = part.Rules.CellMin, IsMasked = true, Permissions = StudyPolicy.PermissionsOf(part.Rules),
            Screen = guard.Screen, Explain = error => $"{error}",
            Admit = (asked, query) =>
            {
                AdmittedRows rows = guard.Admit(asked, query);
                Admitted = rows.Table;
                return rows;
            },
        });
    }

    /// <summary>Returns the patients on one side of the latest answer, or all of an analysis.</summary>
    public Patient[] ListPatients(Side? side = null, Func<long, bool>? keeps = null) =>
    [
        .. Admitted!.Lines.Where((line, row) => keeps?.Invoke(line) != false
                && (side is null || Admitted.Sides![Admitted.CompleteRows[row]] == side))
            .Select(line => Table.Exported[line - 2]),
    ];

    public void Dispose() => _log.Dispose();

    private static void Copy(string from, string to)
    {
        foreach (string file in Directory.GetFiles(from, "*", SearchOption.AllDirectories))
        {
            string target = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target, overwrite: true);
        }
    }

    private SiteContext Start() => new(
        NodeProgram.Read(Path.Combine(_folder, "node.conf"), []) with { SiteName = Name }, "", _log, new(NullLogger.Instance),
        HasTrainer: false);
}
