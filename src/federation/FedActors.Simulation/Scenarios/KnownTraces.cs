namespace FedActors.Simulation.Scenarios;

/// <summary>Keeps the last trace that a command has read, because the command reads its settings several times.</summary>
internal sealed class KnownTraces
{
    private readonly Lock _lock = new();
    private (string Path, int Centres, AvailabilityChange[] Changes)? _last;

    public AvailabilityChange[] GetOrRead(string path, int centres, Func<string, int, AvailabilityChange[]> read)
    {
        lock (_lock)
        {
            if (_last is not { } last || last.Path != path || last.Centres != centres)
            {
                _last = last = (path, centres, read(path, centres));
            }

            return last.Changes;
        }
    }
}
