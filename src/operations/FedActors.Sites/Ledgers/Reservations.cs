namespace FedActors.Sites.Ledgers;

/// <summary>
/// The runs for which a data set holds back budget. They outlast a restart, because other sites may already have paid. Losing
/// them never weakens privacy, since each charge is checked again. The caller serialises changes.
/// </summary>
internal sealed class Reservations(string state)
{
    public IReadOnlyList<PaidRun> Runs { get; private set; } =
        [.. JsonLines.Read(FileIn(state), PrivateJson.Default.PaidRun).OfType<PaidRun>().Where(run => run.IsValid())];

    public static bool ExistIn(string state) => File.Exists(FileIn(state));

    public void Add(PaidRun run) => Save([.. Runs.Where(each => each.Run != run.Run), run]);

    public void Remove(Func<PaidRun, bool> isOver)
    {
        if (Runs.Any(isOver))
        {
            Save(Runs = [.. Runs.Where(run => !isOver(run))]);
        }
    }

    private static string FileIn(string state) => Path.Combine(state, PrivateLedger.Folder, "reserved.jsonl");

    private void Save(IReadOnlyList<PaidRun> runs)
    {
        DurableFile.CreateDirectory(Path.Combine(state, PrivateLedger.Folder));
        DurableFile.Replace(
            FileIn(state), string.Concat(runs.Select(run => $"{JsonSerializer.Serialize(run, PrivateJson.Default.PaidRun)}\n")));
        Runs = runs;
    }
}

/// <summary>Why a run gets no reservation.</summary>
/// <param name="Holders">The runs whose reservations are in the way; empty if waiting would not help.</param>
internal sealed record ReservationRefusal(string Reason, IReadOnlyList<string> Holders);
