using FedActors.Core;

namespace FedActors.Storage.Tests;

public sealed class StoreAddressTests
{
    [Fact]
    public void Directory_is_taken_as_it_is_written() =>
        Assert.Equal(new StoreAddress.Sqlite("data/my store"), StoreAddress.Parse("sqlite:data/my store"));

    [Theory]
    [InlineData("postgres://fed@db/trials", "db", 5432, "trials", "fed", null, "fedactors", "verify-full")]
    [InlineData("postgresql://fed:p%40ss@db.example:6000/trials?schema=hospital_1&sslmode=verify-full", "db.example", 6000, "trials", "fed", "p@ss", "hospital_1", "verify-full")]
    [InlineData("postgres://fed@%2Fvar%2Frun%2Fpostgresql/trials", "/var/run/postgresql", 5432, "trials", "fed", null, "fedactors", "prefer")]
    [InlineData("postgres://fed@[::1]:5433/trials", "::1", 5433, "trials", "fed", null, "fedactors", "prefer")]
    public void Postgres_address_is_read(string text, string host, int port, string database, string user, string? password, string schema, string tls)
    {
        var read = Assert.IsType<StoreAddress.Postgres>(StoreAddress.Parse(text));

        Assert.Equal(new StoreAddress.Server(host, port, tls), Assert.Single(read.Servers));
        Assert.Equal((database, user, password, schema), (read.Database, read.User, read.Password, read.Schema));
    }

    [Theory]
    [InlineData("fed@a:1,b:2/trials?target_session_attrs=read-write", "a:1,b:2")]
    [InlineData("fed:pw@a,B:2,c/trials?target_session_attrs=primary", "a:5432,b:2,c:5432")]
    [InlineData("fed@[::1]:1,[fd00::5],%2Ftmp:3/trials?target_session_attrs=any", "[::1]:1,[fd00::5]:5432,%2Ftmp:3")]
    [InlineData("fed@/trials?host=a,b&port=1,2", "a:1,b:2")]
    [InlineData("?host=a,::1,/tmp&port=7&user=fed&dbname=trials", "a:7,[::1]:7,%2Ftmp:7")]
    public void List_of_hosts_is_read_as_libpq_reads_it(string text, string servers)
    {
        string shown = $"{StoreAddress.Parse($"postgresql://{text}")}";

        Assert.Equal($"postgres://fed@{servers}/trials?schema=fedactors", shown);
        Assert.Equal(shown, $"{StoreAddress.Parse(shown)}");
    }

    [Fact]
    public void Each_host_of_a_list_has_its_own_default_for_encryption() => Assert.Equal(
        ["prefer", "verify-full"],
        Assert.IsType<StoreAddress.Postgres>(StoreAddress.Parse("postgres://fed@localhost,db/a")).Servers.Select(server => server.TlsMode));

    [Theory]
    [InlineData("db.example", "", "verify-full")]
    [InlineData("10.0.0.5", "", "verify-full")]
    [InlineData("localhost.example", "", "verify-full")]
    [InlineData("[fd00::5]", "", "verify-full")]
    [InlineData("db.example", "?sslmode=prefer", "prefer")]
    [InlineData("db.example", "?schema=a&sslmode=disable", "disable")]
    [InlineData("localhost", "", "prefer")]
    [InlineData("LocalHost", "", "prefer")]
    [InlineData("127.3.2.1", "", "prefer")]
    [InlineData("[::1]", "", "prefer")]
    [InlineData("%2Ftmp", "", "prefer")]
    [InlineData("localhost", "?sslmode=verify-full", "verify-full")]
    public void What_leaves_the_machine_is_encrypted_to_a_server_that_is_known_unless_less_is_asked_for(string host, string settings, string tls) =>
        Assert.Equal(tls, Assert.IsType<StoreAddress.Postgres>(StoreAddress.Parse($"postgres://fed@{host}/trials{settings}")).Servers[0].TlsMode);

    [Theory]
    [InlineData("", "is not a store address. Use sqlite:DIRECTORY")]
    [InlineData("data", "\"data\" is not a store address.")]
    [InlineData("sqlite:", "does not specify a directory")]
    [InlineData("mysql://a@b/c", "is not a store address.")]
    [InlineData("postgres://db/trials", "must specify a user and one database")]
    [InlineData("postgres://fed@db", "must specify a user and one database")]
    [InlineData("postgres://fed@db/a/b", "must specify a user and one database")]
    [InlineData("postgres://fed@db:99999/a", "cannot be read")]
    [InlineData("postgres://fed@db/a?schema=Robert\"); drop", "is not a valid schema name")]
    [InlineData("postgres://fed@db/a?schema=pg_temp", "is not a valid schema name")]
    [InlineData("postgres://fed@db/a?shema=x", "has the setting \"shema\"; the supported settings are schema=NAME and sslmode=")]
    [InlineData("postgres://fed@a,,b/a", "cannot be read")]
    [InlineData("postgres://fed@/a?host=a,b,c&port=1,2", "has 2 ports; expected one port, or one for each host.")]
    [InlineData("postgres://fed@a,b/a?target_session_attrs=standby", "target_session_attrs=any|read-write|primary")]
    [InlineData("postgres://fed@db/a?sslmode=off", "has the setting \"sslmode\"")]
    public void Other_text_is_refused_with_the_form_that_is_wanted(string text, string words)
    {
        MalformedInputException error = Assert.Throws<MalformedInputException>(() => StoreAddress.Parse(text, "seed.conf:7: seed.store"));

        Assert.StartsWith("seed.conf:7: seed.store: ", error.Message);
        Assert.Contains(words, error.Message);
    }

    [Theory]
    [InlineData("postgres://fed:s3cret@db/trials?nothing=1")]
    [InlineData("postgres://fed@db/trials?password=s3cret")]
    [InlineData("postgres://fed:s3cret@db")]
    [InlineData("postgresx://fed:s3cret@db/trials")]
    [InlineData("postgres://fed:1?s3cret")]
    [InlineData("postgres://fed@db/trials?PassWord=a@b/c?s3cret")]
    [InlineData("postgres:/fed:s3cret@db/trials")]
    [InlineData("Host=db;Username=fed;Pwd=s3cret")]
    public void Password_is_never_shown(string text)
    {
        Assert.DoesNotContain("s3cret", Assert.Throws<MalformedInputException>(() => StoreAddress.Parse(text)).Message);
        Assert.DoesNotContain("s3cret", StoreAddress.Parse("postgres://fed:s3cret@db/trials").ToString());
    }

    [Fact]
    public void A_password_with_any_two_special_characters_is_read_whole_and_never_shown()
    {
        const string Special = "?/@:#&=,;[]\\\"' %+";
        Assert.All(Special.SelectMany(first => Special.Select(second => $"12{first}QQ{second}ZZ")), password =>
        {
            var read = Assert.IsType<StoreAddress.Postgres>(StoreAddress.Parse($"postgres://fed:{password}@db/trials?schema=a"));
            Assert.Equal((password, "postgres://fed@db:5432/trials?schema=a"), (read.Password, $"{read}"));
            Assert.All(["db", "db:x/trials", "db/trials?other=1"], rest => Assert.DoesNotMatch("12|QQ|ZZ",
                Assert.Throws<MalformedInputException>(() => StoreAddress.Parse($"postgres://fed:{password}@{rest}")).Message));
        });
    }

    [Fact]
    public void A_user_in_the_settings_may_have_an_at_sign() => Assert.Equal(
        "anna@ward", Assert.IsType<StoreAddress.Postgres>(StoreAddress.Parse("postgres://db:5432/trials?user=anna@ward")).User);
}
