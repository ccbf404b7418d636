using Akka.Actor;

namespace RowsByHospital;

/// <summary>Counts the rows of a hospital's table. Only the count leaves the hospital.</summary>
internal sealed class RowCounter : ReceiveActor
{
    public RowCounter(string kit) => Receive<CountRows>(_ =>
        Sender.Tell(new RowCount(Path.GetFileName(kit), File.ReadLines(Path.Combine(kit, "patients.csv")).Skip(1).Count())));
}
