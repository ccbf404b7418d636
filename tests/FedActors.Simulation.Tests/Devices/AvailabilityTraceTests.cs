using FedActors.Core;
using FedActors.Simulation.Devices;
using FedActors.Simulation.Tabular;

namespace FedActors.Simulation.Tests.Devices;

public sealed class AvailabilityTraceTests : IDisposable
{
    private readonly string _path = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName() + ".csv");

    public void Dispose() => File.Delete(_path);

    private AvailabilityChange[] Read(string text)
    {
        File.WriteAllText(_path, text);
        return FleetTable.ReadTrace(_path, centres: 4);
    }

    [Fact]
    public void Transitions_come_in_order_of_time() => Assert.Equal(
        [
            new AvailabilityChange(TimeSpan.FromSeconds(0.5), 3, true),
            new AvailabilityChange(TimeSpan.FromSeconds(2), 0, false),
            new AvailabilityChange(TimeSpan.FromSeconds(2), 1, false),
        ],
        Read("seconds,centre,state\n2,1,down\n\n0.5, 3 ,up\n2,0,down\n"));

    [Fact]
    public void One_sites_changes_at_the_same_time_keep_their_order()
    {
        bool[] states = [.. Enumerable.Range(0, 100).Select(line => line % 3 == 0)];
        string lines = string.Concat(states.Select(isUp => isUp ? "7,2,up\n" : "7,2,down\n"));
        Assert.Equal([false, .. states], Read($"seconds,site,state\n{lines}1,3,down\n").Select(change => change.Up));
    }

    [Theory]
    [InlineData("seconds,site,state\n1.5,2,down\n1250,0,up\n")]
    [InlineData("seconds,site,state\n1.500,2,down\n1.25e3,0,up")]
    [InlineData("\uFEFFSeconds;Site;State\r\n1,5;2;Down\r\n1.250;0;UP\r\n;;\r\n")]
    [InlineData("state\tsite\tseconds\ndown\t2\t1.5\nup\t0\t1,250\n")]
    [InlineData(",seconds,site,state\n0,1.5,2.0,down\n1,1250.0,0.0,up\n")]
    [InlineData("Outages of May\n\n\"seconds\",\"site\",\"state\"\n\"1.5\",\"2\",\"down\"\n\"1250\",\"0\",\"up\"\n")]
    public void The_usual_forms_of_a_table_give_the_same_trace(string text) => Assert.Equal(
        [new(TimeSpan.FromSeconds(1.5), 2, Up: false), new(TimeSpan.FromSeconds(1250), 0, Up: true)], Read(text));

    [Fact]
    public void A_trace_beyond_the_limit_is_refused_before_its_rows_are_stored()
    {
        using (StreamWriter file = File.CreateText(_path))
        {
            file.Write("seconds,site,state\n");
            string block = string.Concat(Enumerable.Repeat("1,2,up\n", 10_000));
            for (int blocks = 0; blocks < 1000; blocks++)
            {
                file.Write(block);
            }
        }

        long before = GC.GetAllocatedBytesForCurrentThread();
        string message = Assert.Throws<MalformedInputException>(() => FleetTable.ReadTrace(_path, 4)).Message;

        Assert.Contains("more than 10,000,000 lines", message);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 10_000_000);
    }

    [Theory]
    [InlineData("", "empty", "header")]
    [InlineData("seconds;site;state\n1;2;up\n1,500;2;up\n", "line 3, column seconds", "thousands separator")]
    [InlineData("seconds,site,state\n5%,2,up\n", "line 2, column seconds", "'5%'")]
    [InlineData("seconds,site,state\n5,1.5,up\n", "line 2, column site", "'1.5'")]
    [InlineData("seconds;site;state\n5;1.000;up\n", "line 2, column site", "without a separator")]
    [InlineData("time,centre,state\n", "line 1", "time,centre,state")]
    [InlineData("seconds,centre,state\n1,2\n", "line 2", "2 fields")]
    [InlineData("seconds,centre,state\n1,2,up\nx,2,up\n", "line 3, column seconds", "'x'")]
    [InlineData("seconds,centre,state\n-1,2,up\n", "line 2, column seconds", "'-1'")]
    [InlineData("seconds,centre,state\nNaN,2,up\n", "line 2, column seconds", "'NaN'")]
    [InlineData("seconds,site,state\n1,4,up\n", "line 2, column site", "0 to 3")]
    [InlineData("seconds,site,state\n1,-1,up\n", "line 2, column site", "'-1'")]
    [InlineData("Seconds, site, state\n1,1,on\n", "line 2, column state", "up or down")]
    public void A_bad_line_is_named_with_its_column(string text, string place, string found)
    {
        string message = Assert.Throws<MalformedInputException>(() => Read(text)).Message;
        Assert.Contains(_path, message);
        Assert.Contains(place, message);
        Assert.Contains(found, message);
    }

    [Fact]
    public void A_missing_file_is_named_with_what_it_should_be()
    {
        string message = Assert.Throws<MalformedInputException>(() => FleetTable.ReadTrace(_path, 4)).Message;
        Assert.Contains(_path, message);
        Assert.Contains("seconds,site,state", message);
    }
}
