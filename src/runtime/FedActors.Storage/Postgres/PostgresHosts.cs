using Npgsql;

namespace FedActors.Storage.Postgres;

/// <summary>
/// Finds the primary among the servers of an address, and keeps to it until it fails. The driver's own list of hosts would keep
/// to a former primary that accepts writes but cannot confirm them, and hides why each server was skipped. Thread-safe.
/// </summary>
/// <param name="kept">The number of connections to keep open when idle.</param>
internal sealed class PostgresHosts(StoreAddress.Postgres address, bool isReadOnly, int kept) : IDisposable
{
    private readonly PostgresHost[] _hosts =
        [.. address.Servers.Select(server => new PostgresHost(address, server, isReadOnly, kept))];
    private int _preferred;

    /// <param name="store">The store's name in the error message.</param>
    /// <param name="doing">Describes the operation in the error message.</param>
    public (PostgresHost Host, NpgsqlConnection Connection) Connect(bool isForLease, string store, string doing)
    {
        int first = Volatile.Read(ref _preferred);
        var errors = new Exception[_hosts.Length];
        for (int tried = 0; tried < _hosts.Length; tried++)
        {
            int index = (first + tried) % _hosts.Length;
            try
            {
                NpgsqlConnection connection = _hosts[index].GetSource(isForLease).OpenConnection();
                Interlocked.CompareExchange(ref _preferred, index, first);
                return (_hosts[index], connection);
            }
            catch (Exception error) when (error is NpgsqlException or IOException)
            {
                // If the server goes down during connection setup, the driver passes the socket error through unwrapped.
                _hosts[index].Trust.Revoke();
                errors[index] = error;
            }
        }

        throw PostgresErrors.DescribeRefusals(errors, store, doing);
    }

    /// <summary>Makes the next connection try the other servers first, because one of them may have been promoted.</summary>
    public void Leave(PostgresHost host)
    {
        int index = Array.IndexOf(_hosts, host);
        if (_hosts.Length > 1 && Interlocked.CompareExchange(ref _preferred, (index + 1) % _hosts.Length, index) == index)
        {
            host.CloseConnections();
        }
    }

    public void Dispose() => Array.ForEach(_hosts, host => host.Dispose());
}
