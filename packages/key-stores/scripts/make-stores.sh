#!/usr/bin/env bash
# Creates the stores of the tests with Java's keytool and openssl: scripts/make-stores.sh
set -euo pipefail
cd "$(dirname "$0")/../test/stores"
rm -f ./*
k() { keytool "$@" -storepass storepass -noprompt 2>/dev/null; }
ec=(-keyalg EC -groupname secp256r1 -startdate 2020/01/01 -validity 36500)

k -genkeypair -alias ca "${ec[@]}" -dname CN=ca -ext bc:c -keystore ca.p12
k -exportcert -rfc -alias ca -keystore ca.p12 -file ca.pem
# A key with a password of its own, the certificates of server and authority, and the authority as a trusted certificate.
k -genkeypair -alias server "${ec[@]}" -dname "CN=localhost, OU=Kafka, O=Millrace" -keystore server.jks -storetype JKS -keypass keypass
k -certreq -alias server -keystore server.jks -keypass keypass -file server.csr
k -gencert -alias ca -keystore ca.p12 -infile server.csr -outfile server.crt -rfc -startdate 2020/01/01 -validity 36500 -ext san=dns:localhost,ip:127.0.0.1
k -importcert -alias authority -file ca.pem -keystore server.jks
k -importcert -alias server -file server.crt -keystore server.jks -keypass keypass
k -importkeystore -srckeystore server.jks -srcstorepass storepass -srcalias server -srckeypass keypass -destkeystore server.p12 -destkeypass storepass
k -importcert -alias authority -file ca.pem -keystore server.p12
# As Java 8 and Windows encrypt them.
k -J-Dkeystore.pkcs12.legacy -genkeypair -alias rsa -keyalg RSA -keysize 2048 -validity 36500 -dname CN=rsa -keystore rsa-legacy.p12
k -importcert -alias authority -file ca.pem -keystore trust.jks -storetype JKS
k -importcert -alias authority -file ca.pem -keystore trust.p12
k -genkeypair -alias old -keyalg EC -groupname secp256r1 -startdate 2020/01/01 -validity 1 -dname CN=old -keystore expired.p12

openssl pkcs12 -in server.p12 -passin pass:storepass -nocerts -nodes | openssl pkcs8 -topk8 -nocrypt -out server.key
openssl pkcs8 -topk8 -in server.key -out encrypted.key -passout pass:keypass
cat server.key server.crt ca.pem >server.pem
# Signed by nobody that the others trust, and for no host.
k -genkeypair -alias stranger "${ec[@]}" -dname CN=stranger -keystore stranger.p12
openssl pkcs12 -in stranger.p12 -passin pass:storepass -nodes -out stranger.pem
openssl pkcs12 -in expired.p12 -passin pass:storepass -nodes -out expired.pem
openssl pkcs12 -export -nokeys -in ca.pem -out openssl-trust.p12 -passout pass:storepass
# Well formed, but OpenSSL refuses them.
openssl req -newkey rsa:2048 -nodes -keyout sha1.pem -subj /CN=localhost -out sha1.csr
openssl x509 -req -in sha1.csr -sha1 -CA server.crt -CAkey server.key -set_serial 1 -days 36500 >>sha1.pem
openssl req -x509 -newkey rsa:512 -nodes -keyout short-key.pem -subj /CN=localhost -days 36500 -out short.crt
cat short.crt >>short-key.pem

# Names that Java writes in a special way, and how it writes them.
names=(
  'CN=Duke, OU=ServiceUsers, O=Org, L=Fulton, ST=MD, C=US'
  'EMAILADDRESS=duke@example.com, CN=duke, DC=example, DC=com, UID=7'
  'CN="Tkac, Adam", OU="a+b=c;<d>#\"e\"", O=" blanks ", SERIALNUMBER=12, STREET=Längs der Straße'
)
for index in "${!names[@]}"; do
  k -genkeypair -alias "$index" "${ec[@]}" -dname "${names[index]}" -keystore names.p12
  k -exportcert -rfc -alias "$index" -keystore names.p12 >>names.pem
done
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout /dev/null -days 36500 -multivalue-rdn -utf8 \
  -subj '/C=DE/O=Größe/OU=x+CN=two/title=Dr/CN=#1' >>names.pem 2>/dev/null
java ../../scripts/Names.java names.pem >names.txt
rm ./*.csr stranger.p12 names.p12 ca.p12 short.crt
